package io.jangada;

import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the port of a node whose address has a host name. Its records can be missing, stale or only local. */
record NamedListener(String address, Collection<String> members) {
    private static final Logger LOG = LoggerFactory.getLogger(Jangada.class);
    private static final long PAUSE_NANOS = 500_000_000;
    private static final int ATTEMPTS_PER_LINE = 20;

    /** A minute covers the usual caches of Java and of a name server. */
    private static final int MAX_FAILURES = 120;

    interface Opening {
        TcpTransport open() throws IOException;
    }

    /** Waits without a limit for a record, and for a minute for one at which this instance can listen. */
    TcpTransport await(Opening opening, boolean listensAtName) throws IOException {
        int failures = 0;
        for (int attempt = 0; !Thread.currentThread().isInterrupted() || attempt == 0; attempt++) {
            String problem = "it has no record. Check its spelling";
            try {
                if (!OwnAddress.recordsOf(address).isEmpty()) {
                    if (members.size() == 1) {
                        OwnAddress.requireOneInstance(address);
                    }
                    return opening.open();
                }
            } catch (BindException e) {
                problem = "its record may be stale: " + e.getMessage();
                if (!listensAtName || ++failures == MAX_FAILURES) {
                    throw e;
                }
            }
            if (attempt % ATTEMPTS_PER_LINE == 0) {
                LOG.warn("this instance waits until its name {} leads to it, because {}", address, problem);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        throw new InterruptedIOException("The wait for the name of " + address + " was interrupted");
    }

    /** Debian and Ubuntu map the name of a machine to 127.0.1.1. */
    void warnIfOnlyLocal(InetSocketAddress bound) {
        if (bound.getAddress().isLoopbackAddress()
                && members.stream()
                        .filter(other -> !other.equals(address))
                        .flatMap(other -> OwnAddress.recordsOf(other).stream())
                        .noneMatch(InetAddress::isLoopbackAddress)) {
            LOG.warn(
                    "other machines cannot reach {}: here, its name leads to the loopback address {}. Give it the"
                            + " address of this machine in /etc/hosts, or set listen to 0.0.0.0:{}",
                    address,
                    bound.getAddress().getHostAddress(),
                    bound.getPort());
        }
    }
}
