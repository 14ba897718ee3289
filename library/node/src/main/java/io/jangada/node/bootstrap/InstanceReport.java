package io.jangada.node.bootstrap;

import io.jangada.api.internal.Addresses;
import io.jangada.core.membership.GroupRelation;
import io.jangada.core.membership.Lineage;
import io.jangada.core.membership.ReleaseNumber;
import io.jangada.core.message.HistoryNotice;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * The settings and the state of an instance. Each question and each answer between instances is such a report
 * ({@code docs/internals/formats/wire.md}).
 *
 * @param lineage its membership, in which each address has the form {@code host:port}
 * @param request the membership that its leader should change for this instance; {@link #NO_REQUEST} for none
 * @param run a random number for each start, which distinguishes copies of one data folder
 * @param lastTerm the term of its last entry
 */
public record InstanceReport(
        InstanceSettings settings,
        NodeId id,
        long incarnation,
        Lineage lineage,
        NodeId leader,
        long term,
        long commitIndex,
        long lastIndex,
        MembershipAt request,
        long run,
        boolean hasRecoveryCode,
        long lastTerm) {
    public static final MembershipAt NO_REQUEST = new MembershipAt(0, Membership.NONE);

    public String address() {
        return settings.address();
    }

    public boolean isAt(String address) {
        return Addresses.same(address(), address);
    }

    public Membership members() {
        return lineage.members();
    }

    public boolean leads() {
        return leader.equals(id);
    }

    /** Returns whether its group accepts commands, or needs no other node to do so. */
    boolean serves() {
        return !lineage.isEmpty() && (!leader.isNone() || members().voters().equals(List.of(id)));
    }

    /** Returns a text that is valid only for this data folder, and only until it has another entry or term. */
    public String recoveryCode() {
        return id + "-" + (term + lastIndex);
    }

    /** Returns the addresses of the members that pass a test. */
    public SortedSet<String> addresses(Predicate<NodeId> test) {
        return members().members().stream()
                .filter(test)
                .map(node -> members().infoOf(node).address())
                .filter(address -> !address.isEmpty())
                .collect(Collectors.toCollection(() -> new TreeSet<>(Addresses.ORDER)));
    }

    public SortedSet<String> addresses() {
        return addresses(node -> true);
    }

    /** Returns its own address, and those of the members that have really joined. */
    public SortedSet<String> joinedAddresses() {
        SortedSet<String> all = addresses(node -> members().infoOf(node).incarnation() != 0);
        all.add(address());
        return all;
    }

    /** Returns the members at an address. During a replacement, there are two. */
    public List<NodeId> membersAt(String address) {
        return members().members().stream()
                .filter(node -> Addresses.same(members().infoOf(node).address(), address))
                .toList();
    }

    /** Returns the addresses that the settings name, but the membership does not. */
    public SortedSet<String> outsiders() {
        SortedSet<String> outside = Addresses.setOf(settings.named());
        outside.removeAll(addresses());
        outside.remove(address());
        return outside;
    }

    /** Returns whether its data folder belongs to a member at another address. */
    public boolean isDisplaced() {
        String stored = members().infoOf(id).address();
        return !lineage.isEmpty() && !stored.isEmpty() && !isAt(stored);
    }

    boolean hasFolderOf(InstanceReport other) {
        return id.equals(other.id) && incarnation == other.incarnation;
    }

    private boolean lagsBehind(InstanceReport other) {
        return lineage.precedesAddition(id, incarnation, other.lineage)
                || lineage.continuesIn(id, incarnation, other.lineage)
                || lineage.mayLagBehind(id, incarnation, other.lineage);
    }

    boolean isOfOtherGroup(InstanceReport other) {
        GroupRelation relation = lineage.relationTo(other.lineage);
        // A leader of the same group would have a folder in common with this membership, or a later one.
        boolean rivals = relation == GroupRelation.UNKNOWN
                && other.leads()
                && lineage.hasEvidence()
                && other.lineage.hasEvidence();
        return (relation.isSeparate() || rivals) && !lagsBehind(other) && !other.lagsBehind(this);
    }

    String describeGroup() {
        return "the group of " + addresses() + " with " + lastIndex + " entries";
    }

    /** Returns a membership with other addresses. The function gets each member and its address. */
    public static Membership withAddresses(Membership old, BiFunction<NodeId, String, String> addresses) {
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>(old.info());
        info.replaceAll((node, known) ->
                new MemberInfo(addresses.apply(node, known.address()), known.priority(), known.incarnation()));
        return new Membership(old.voters(), old.learners(), old.outgoing(), old.promotions(), info, old.identity());
    }

    public byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(0);
            out.writeLong(settings.cluster());
            out.writeUTF(address());
            out.writeUTF(String.join("\n", settings.named()));
            out.writeBoolean(settings.listed());
            out.writeUTF(String.join("\n", settings.removed()));
            out.writeBoolean(settings.moved());
            for (long number : new long[] {
                settings.initialState(),
                id.value(),
                incarnation,
                lineage.stage().code()
            }) {
                out.writeLong(number);
            }
            write(lineage.latest(), out);
            for (long number : new long[] {leader.value(), term, commitIndex, lastIndex}) {
                out.writeLong(number);
            }
            write(request, out);
            out.writeLong(run);
            out.writeBoolean(hasRecoveryCode);
            out.writeLong(lastTerm);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] all = bytes.toByteArray();
        return ByteBuffer.wrap(all).putInt(checksum(all)).array();
    }

    private static void write(MembershipAt at, DataOutputStream out) throws IOException {
        byte[] members = MembershipCodec.encode(at.membership());
        out.writeLong(at.index());
        out.writeInt(members.length);
        out.write(members);
    }

    /**
     * Reads a report. Ignores further bytes, which later versions may add.
     *
     * @throws IllegalArgumentException if it is damaged
     */
    public static InstanceReport decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            if (in.readInt() != checksum(bytes)) {
                throw new IOException("wrong checksum");
            }
            return new InstanceReport(
                    new InstanceSettings(
                            in.readLong(),
                            in.readUTF(),
                            lines(in),
                            in.readBoolean(),
                            lines(in),
                            in.readBoolean(),
                            in.readLong()),
                    NodeId.of(in.readLong()),
                    in.readLong(),
                    new Lineage(HistoryNotice.Stage.ofCode(in.readLong()), membership(in)),
                    new NodeId(in.readLong()),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    membership(in),
                    in.readLong(),
                    in.readBoolean(),
                    in.readLong());
        } catch (EOFException e) {
            // The checksum is right, so the report is complete.
            throw new IllegalArgumentException(ReleaseNumber.tooOld("it"), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("its report is damaged", e);
        }
    }

    private static SortedSet<String> lines(DataInputStream in) throws IOException {
        return new TreeSet<>(in.readUTF().lines().toList());
    }

    private static MembershipAt membership(DataInputStream in) throws IOException {
        return new MembershipAt(in.readLong(), MembershipCodec.decode(in.readNBytes(in.readInt())));
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
