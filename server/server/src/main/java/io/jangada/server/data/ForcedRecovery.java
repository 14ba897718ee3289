package io.jangada.server.data;

import io.jangada.core.membership.Epochs;
import io.jangada.core.membership.GroupRelation;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.kv.KeyValueStore;
import io.jangada.server.cluster.Identity;
import io.jangada.server.cluster.Member;
import io.jangada.server.config.StartException;
import io.jangada.storage.ForcedMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Recovers a cluster that has permanently lost its majority: it makes the remaining members the whole cluster. This
 * runs on the data folder of one of them. The server of that folder must be stopped and cannot start until this object
 * is closed.
 */
public final class ForcedRecovery implements AutoCloseable {
    private final DataFolder folder;
    private final Identity identity;
    private final ForcedMembership.Survivor survivor;
    private final long appliedIndex;

    private ForcedRecovery(
            DataFolder folder, Identity identity, ForcedMembership.Survivor survivor, long appliedIndex) {
        this.folder = folder;
        this.identity = identity;
        this.survivor = survivor;
        this.appliedIndex = appliedIndex;
    }

    /**
     * Opens and reads the folder.
     *
     * @throws StartException if the folder is in use or is not the data folder of a server
     */
    public static ForcedRecovery open(Path path) {
        if (!Files.isDirectory(path)) {
            throw new StartException(
                    "the data folder " + path + " (--data-dir) does not exist. Set the folder of a remaining member");
        }
        DataFolder folder = DataFolder.open(path);
        try {
            return open(folder);
        } catch (IOException | RuntimeException e) {
            try {
                folder.close();
            } catch (IOException closing) {
                e.addSuppressed(closing);
            }
            throw e instanceof StartException refused
                    ? refused
                    : new StartException("cannot recover from the data folder " + path + ": " + e.getMessage(), e);
        }
    }

    private static ForcedRecovery open(DataFolder folder) throws IOException {
        Identity identity = new IdentityFile(folder.path())
                .read()
                .orElseThrow(() -> new StartException("the folder " + folder.path()
                        + " (--data-dir) is not the data folder of a server. Set the folder of a remaining member"));
        ForcedMembership.Survivor survivor = ForcedMembership.describe(folder.log());
        long applied = 0;
        if (Files.isDirectory(folder.store())) {
            try (KeyValueStore store = KeyValueStore.onDisk(folder.store())) {
                applied = store.lastApplied();
            }
        }
        return new ForcedRecovery(folder, identity, survivor, applied);
    }

    /** Returns the identity of the folder's server. */
    public Identity identity() {
        return identity;
    }

    /** Returns a description of the folder's log. */
    public ForcedMembership.Survivor survivor() {
        return survivor;
    }

    /** Returns the highest index that is known to be committed, because it was applied or is in a snapshot. */
    public long knownCommitted() {
        long inSnapshot = survivor.snapshot() == null ? 0 : survivor.snapshot().index();
        return Math.max(appliedIndex, inSnapshot);
    }

    /** Returns the current membership in the folder. */
    public MembershipAt before() {
        MembershipAt known = survivor.membership();
        return known == null ? new MembershipAt(0, identity.initial()) : known;
    }

    /**
     * Returns a membership in which only these members vote.
     *
     * @throws StartException if a member is unknown, or if the member of this folder is missing
     */
    public Membership of(List<String> namesOrIds) {
        Membership old = before().membership();
        List<Member> members =
                old.members().stream().map(id -> Member.of(id, old)).toList();
        List<NodeId> voters = new ArrayList<>();
        for (String wanted : namesOrIds) {
            NodeId id = members.stream()
                    .filter(member -> isCalled(member, wanted))
                    .map(Member::id)
                    .findFirst()
                    .orElseThrow(() -> new StartException("'" + wanted
                            + "' (--member) is not a member of this cluster. Its members are "
                            + members.stream().map(ForcedRecovery::describe).collect(Collectors.joining(", "))));
            voters.add(id);
        }
        if (!voters.contains(identity.self())) {
            throw new StartException("this is the data folder of " + identity.name() + " (" + identity.self()
                    + "), which must be one of the remaining members. Add it with --member");
        }
        return ForcedMembership.only(old, voters);
    }

    private static boolean isCalled(Member member, String wanted) {
        return member.name().equals(wanted)
                || (wanted.matches("[0-9a-fA-F]{1,16}")
                        && member.id().value() == HexFormat.fromHexDigitsToLong(wanted));
    }

    /** Returns name and identity of a member, for messages. */
    public static String describe(Member member) {
        return member.name().isEmpty() ? member.id().toString() : member.name() + " (" + member.id() + ")";
    }

    /** Writes the membership to the log, so that the cluster starts an epoch. Repeating this is harmless. */
    public ForcedMembership.Survivor force(Membership membership) {
        // The first election skips terms only if members are omitted. A damaged log loses writes without that too.
        GroupRelation relation = GroupRelation.between(before().membership().identity(), membership.identity());
        long term = survivor.nextTerm();
        term += relation == GroupRelation.SUCCESSOR ? 0 : Epochs.skippedTerms(term);
        try {
            return ForcedMembership.append(folder.log(), membership, term);
        } catch (IOException e) {
            throw new StartException(
                    "cannot write the membership to " + folder.path() + ": " + e.getMessage()
                            + ". It may or may not have been written. Check the folder with --dry-run",
                    e);
        }
    }

    @Override
    public void close() {
        try {
            folder.close();
        } catch (IOException e) {
            throw new StartException("cannot release the lock on " + folder.path() + ": " + e.getMessage(), e);
        }
    }
}
