package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.Addresses;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.address.SocketPath;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of the members of a group, the same on all instances. See {@link Jangada#members(MemberList)}.
 *
 * <pre>{@code
 * MemberList.of(List.of("10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000")).removing(List.of("10.0.0.4:7000"))
 * }</pre>
 *
 * <p>Each address has the form {@code host:port}, with an IPv6 address in brackets. The order, the case of a name and
 * the spelling of an IP address do not matter. Immutable.
 */
public final class MemberList {
    private static final int MAX_ADDRESSES = 32;

    final SortedSet<String> listed;
    final SortedSet<String> removed;
    final String recovery;
    final @Nullable String self;

    private MemberList(SortedSet<String> listed, SortedSet<String> removed, @Nullable String self, String recovery) {
        if (listed.isEmpty() || !Collections.disjoint(listed, removed)) {
            throw new IllegalArgumentException(
                    listed.isEmpty()
                            ? "The list of members is empty. Name at least one address, as in 10.0.0.1:7000"
                            : "Cannot remove " + removed + " while the list is " + listed
                                    + ". Omit them from the list");
        }
        this.listed = listed;
        this.removed = removed;
        this.self = self;
        this.recovery = recovery;
    }

    /** Returns a list with 1 to 32 addresses. */
    public static MemberList of(Collection<String> addresses) {
        return new MemberList(checked(addresses), new TreeSet<>(), null, "");
    }

    /** Returns a copy for the instance with this address. Without it, an instance finds the address of its machine. */
    public MemberList self(String address) {
        return new MemberList(listed, removed, checked(requireNonNull(address, "address")), recovery);
    }

    /**
     * Returns a copy that removes the members at these addresses, which must not be in the list. The group refuses that
     * while the remaining members have no quorum. No data is deleted.
     */
    public MemberList removing(Collection<String> addresses) {
        return new MemberList(listed, checked(addresses), self, recovery);
    }

    /**
     * Returns a copy with which one instance continues alone after the permanent loss of a quorum. <b>Commands that
     * have not reached it are lost.</b> The other instances join it with empty data folders.
     *
     * @param code from {@link io.jangada.api.NodeStatus#waitingFor}. It works once, and only on that instance
     */
    public MemberList recovering(String code) {
        if (!requireNonNull(code, "code").matches("[0-9a-f]{1,16}-[0-9]+")) {
            throw new IllegalArgumentException("\"" + code
                    + "\" is not a recovery code. Copy it from the log of an instance that waits for a quorum");
        }
        return new MemberList(listed, removed, self, code);
    }

    /** Returns the addresses of the members, sorted. */
    public List<String> addresses() {
        return listed.stream().sorted().toList();
    }

    /**
     * Returns the address of this instance as the list spells it, if it is listed or removed. Without {@link #self},
     * blocks while a name that does not resolve could be that of this machine.
     *
     * @throws IOException if the thread is interrupted, if several addresses belong to this machine, or if its name
     *     leads to several instances
     */
    public Optional<String> findSelf() throws IOException {
        List<String> all = Stream.concat(listed.stream(), removed.stream()).toList();
        String own = self;
        return own == null
                ? OwnAddress.find(all, listed)
                : all.stream().filter(address -> Addresses.same(address, own)).findAny();
    }

    /**
     * Returns the address of the member whose place this instance has. An instance outside the list is a plain client
     * only if the result is empty. Blocks for lookups of names, and for one connection. If {@link #self} is an IP
     * address, also blocks for up to 60 seconds while the name of a member with the same port does not resolve.
     *
     * <p>Without {@link #self}, the result is the address of this machine. With it, the result is one of these:
     *
     * <ul>
     *   <li>an address with the same port, and any name or IP address of the same host,
     *   <li>the only address on this machine, if no process listens at it.
     * </ul>
     *
     * @param members the addresses that a group has stored
     * @throws IOException if the thread is interrupted, and without {@link #self} in the cases of {@link #findSelf}
     */
    public Optional<String> findSelfAmong(Collection<String> members) throws IOException {
        List<String> all =
                Addresses.setOf(requireNonNull(members, "members").stream()
                                .map(PeerSettings::normalized)
                                .toList())
                        .stream()
                        .toList();
        return self == null ? OwnAddress.find(all, Set.of()) : OwnAddress.findAlias(self, all);
    }

    private static SortedSet<String> checked(Collection<String> addresses) {
        SortedSet<String> all = new TreeSet<>(Addresses.ORDER);
        for (String address : requireNonNull(addresses, "addresses")) {
            if (!all.add(checked(requireNonNull(address, "addresses contains null"))) || all.size() > MAX_ADDRESSES) {
                throw new IllegalArgumentException(
                        "Cannot list " + address + ". Name each address once, and at most " + MAX_ADDRESSES);
            }
        }
        return all;
    }

    private static String checked(String address) {
        String text = PeerSettings.normalized(address.strip());
        InetSocketAddress parsed = AddressText.parse(text);
        if (parsed == null
                || !canExist(parsed)
                || AddressText.isWildcard(parsed.getHostString())
                || text.matches(".*[,;].*|.{262,}")) {
            throw new IllegalArgumentException("Other instances cannot connect to \"" + address
                    + "\". Write one host and port in each address, as in 10.0.0.1:7000");
        }
        return text;
    }

    /** The start would wait without a limit for a name such as {@code n1=10.0.0.1} or an unexpanded variable. */
    private static boolean canExist(InetSocketAddress address) {
        String host = address.getHostString();
        if (SocketPath.of(address) != null) {
            return true;
        }
        return host.matches("[0-9.]+|.*:.*")
                ? AddressText.isLiteral(host)
                : host.length() < 255 && host.matches("([\\w-]++\\.?)++");
    }
}
