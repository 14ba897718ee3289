package io.jangada;

import io.jangada.api.internal.Addresses;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.address.HostAndPort;
import io.jangada.transport.address.SocketPath;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the address of this machine in a list. The name of a new machine or pod can resolve later than it starts. */
final class OwnAddress {
    private static final Logger LOG = LoggerFactory.getLogger(Jangada.class);
    private static final int ATTEMPTS_PER_LINE = 20;
    private static final int CONNECT_MILLIS = 1_000;
    private static final long PAUSE_NANOS = 500_000_000;
    private static final long NAME_WAIT_NANOS = 60_000_000_000L;

    private OwnAddress() {}

    /** @param awaited the addresses whose names must resolve before the result can be empty */
    static Optional<String> find(List<String> addresses, Set<String> awaited) throws IOException {
        for (int attempt = 0; ; attempt++) {
            List<String> own = new ArrayList<>();
            List<String> unknown = new ArrayList<>();
            for (String address : addresses) {
                try {
                    if (isLocal(PeerSettings.parse(address))) {
                        own.add(address);
                    }
                } catch (UnknownHostException e) {
                    unknown.add(address);
                }
            }
            if (own.isEmpty()) {
                // After a restart, the name of this machine can still lead to its previous IP address.
                addresses.stream()
                        .filter(address -> !unknown.contains(address) && hasOwnHostName(address))
                        .forEach(unknown::add);
            }
            unknown.retainAll(awaited);
            if (own.size() > 1) {
                throw new IOException("Cannot choose the address of this instance: " + own
                        + " all belong to this machine. Name one with MemberList.self, or jangada-group.self");
            } else if (!own.isEmpty() || unknown.isEmpty()) {
                for (String address : own) {
                    requireOneInstance(address);
                }
                return own.stream().findAny();
            } else if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("The wait for the names of " + unknown + " was interrupted");
            } else if (attempt % ATTEMPTS_PER_LINE == 0) {
                LOG.warn(
                        "this instance waits until the names of {} resolve, because it may have such an address. Check"
                                + " their spelling, or set MemberList.self",
                        unknown);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** See {@link MemberList#findSelfAmong}. */
    static Optional<String> findAlias(String self, List<String> addresses) throws IOException {
        int port = PeerSettings.parse(self).getPort();
        List<String> onMachine = new ArrayList<>();
        long endNanos = System.nanoTime() + NAME_WAIT_NANOS;
        for (String address : addresses) {
            if (!isName(self) && isName(address) && PeerSettings.parse(address).getPort() == port) {
                awaitRecords(address, endNanos);
            }
            boolean sameHost = hasSameHost(self, address);
            if (Addresses.same(self, address)
                    || (sameHost && PeerSettings.parse(address).getPort() == port)) {
                return Optional.of(address);
            } else if (sameHost || hasOwnHostName(address) || hasOwnInterface(address)) {
                onMachine.add(address);
            }
        }
        // A client can run beside a member. If several members share the machine, only the port identifies one.
        return onMachine.size() == 1 && !listens(onMachine.get(0)) ? Optional.of(onMachine.get(0)) : Optional.empty();
    }

    /** Only a record links a name to an IP address. The wait has a limit, because a lost member never gets one. */
    private static void awaitRecords(String address, long endNanos) throws IOException {
        while (System.nanoTime() - endNanos < 0 && recordsOf(address).isEmpty()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("The wait for the name of " + address + " was interrupted");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Compares the labels of the names first, because the records of a new pod can be missing or stale. */
    private static boolean hasSameHost(String one, String other) {
        String first = HostAndPort.withoutFinalDot(PeerSettings.parse(one).getHostString()) + ".";
        String second = HostAndPort.withoutFinalDot(PeerSettings.parse(other).getHostString()) + ".";
        return first.startsWith(second)
                || second.startsWith(first)
                || !Collections.disjoint(recordsOf(one), recordsOf(other));
    }

    private static boolean hasOwnInterface(String address) throws IOException {
        for (InetAddress host : recordsOf(address)) {
            if (NetworkInterface.getByInetAddress(host) != null) {
                return true;
            }
        }
        return false;
    }

    private static boolean listens(String address) {
        for (InetAddress host : recordsOf(address)) {
            try (Socket socket = new Socket()) {
                socket.connect(
                        new InetSocketAddress(host, PeerSettings.parse(address).getPort()), CONNECT_MILLIS);
                return true;
            } catch (IOException e) {
                LOG.debug("cannot connect to {} at {}", address, host, e);
            }
        }
        return false;
    }

    private static boolean hasOwnHostName(String address) {
        try {
            return isName(address)
                    && address.split("[.:]", 2)[0].equalsIgnoreCase(
                            InetAddress.getLocalHost().getHostName().split("\\.", 2)[0]);
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Returns whether the host is a name whose records can change. */
    static boolean isName(String address) {
        InetSocketAddress parsed = PeerSettings.parse(address);
        return SocketPath.of(parsed) == null
                && !AddressText.isLiteral(parsed.getHostString())
                && !parsed.getHostString().equalsIgnoreCase("localhost");
    }

    /** Returns an empty list for an unknown name. */
    static List<InetAddress> recordsOf(String address) {
        InetSocketAddress parsed = PeerSettings.parse(address);
        try {
            return SocketPath.of(parsed) != null
                    ? List.of()
                    : List.of(InetAddress.getAllByName(parsed.getHostString()));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /** Each instance of a shared name would take itself for the member, and an only member bootstraps a group. */
    static void requireOneInstance(String address) throws IOException {
        List<InetAddress> records = isName(address) ? recordsOf(address) : List.of();
        for (InetAddress one : records) {
            for (InetAddress other : records) {
                // Records of both IP versions, or of several interfaces of this machine, are one instance.
                if (!one.equals(other)
                        && one.getClass() == other.getClass()
                        && NetworkInterface.getByInetAddress(other) == null
                        && one.isLoopbackAddress() == other.isLoopbackAddress()
                        && !one.equals(InetAddress.getLoopbackAddress())) {
                    throw new IOException(
                            "Cannot use " + address + " for a member: the name leads to several instances, " + records
                                    + ". List one name or IP address for each member, as a StatefulSet has");
                }
            }
        }
    }

    private static boolean isLocal(InetSocketAddress address) throws IOException {
        if (SocketPath.of(address) != null) {
            return true;
        }
        for (InetAddress host : InetAddress.getAllByName(address.getHostString())) {
            if (host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null) {
                return true;
            }
        }
        return false;
    }
}
