package io.jangada;

import io.jangada.transport.address.SocketPath;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.ArrayList;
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
    private static final long PAUSE_NANOS = 500_000_000;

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
            unknown.retainAll(awaited);
            if (own.size() > 1) {
                throw new IOException("Cannot choose the address of this instance: " + own
                        + " all belong to this machine. Name one with MemberList.self, or jangada-group.self");
            } else if (!own.isEmpty() || unknown.isEmpty()) {
                return own.stream().findAny();
            } else if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("The wait for the names of " + unknown + " was interrupted");
            } else if (attempt % ATTEMPTS_PER_LINE == 0) {
                LOG.warn(
                        "this instance waits until the names of {} resolve, because it may have such an address. Check"
                                + " their spelling",
                        unknown);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    static void awaitName(String address) throws IOException {
        Optional<String> unused = find(List.of(address), Set.of(address));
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
