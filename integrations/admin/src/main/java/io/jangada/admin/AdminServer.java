package io.jangada.admin;

import static java.util.Objects.requireNonNull;

import io.jangada.RaftHost;
import io.jangada.admin.AdminWire.Reply;
import io.jangada.admin.AdminWire.Request;
import io.jangada.api.GroupId;
import io.jangada.api.ProtectedBuilder;
import io.jangada.api.Protection;
import io.jangada.api.RaftNode;
import io.jangada.api.internal.FullHeap;
import io.jangada.api.internal.SafeText;
import io.jangada.transport.tls.CertificateName;
import io.jangada.transport.tls.CertificateText;
import io.jangada.transport.tls.Port;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.tls.TlsSetup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the calls of a {@link GroupAdmin} and of the commands {@code jangada group}, {@code jangada host} and
 * {@code jangada object}.
 *
 * <pre>{@code
 * AdminServer admin = AdminServer.forHost(host).start("127.0.0.1:7200");
 * }</pre>
 *
 * <p>A caller can read and delete all data. It must prove the {@linkplain ProtectedBuilder#secret secret} of the host
 * or node, unless the builder gets other settings. Thread-safe.
 */
public final class AdminServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final int MAX_CONNECTIONS = 64;
    private static final int MAX_REQUEST_BYTES = 64 << 10;

    /** The request of an accepted caller can have a row of 1 MiB, in Base64. */
    private static final int MAX_ACCEPTED_BYTES = 2 << 20;

    private static final int CHECK_MILLIS = 1_000;
    private static final String NEEDS_SECRET = "The call is in plain text, but the server requires its secret. Use"
            + " release 0.8.0 or later, without --insecure. If the server has secret(), name a file with --secret";

    private final AdminActions actions;
    private final ServerSocket port;
    private final @Nullable TlsSetup credentials;
    private final boolean acceptsPlainText;
    private final Set<String> administrators;
    private final Set<AdminConnection> connections = ConcurrentHashMap.newKeySet();
    private final Thread acceptor = new Thread(FullHeap.repeating(this::accept), "jangada-admin");

    private AdminServer(Builder settings, ServerSocket port, @Nullable TlsSetup credentials, Protection protection) {
        this.acceptsPlainText = protection.insecure() || protection.acceptsPlainText();
        this.actions = settings.actions;
        this.administrators = settings.administrators;
        this.port = port;
        this.credentials = credentials;
    }

    /** Returns a builder for the server of a host. To create or move groups, the host needs a factory. */
    public static Builder forHost(RaftHost host) {
        return new Builder(new AdminActions(AdminEnvironment.SYSTEM, requireNonNull(host, "host"), null))
                .protectLike(host);
    }

    /** Returns a builder for the server of a single node. Callers see it as {@link GroupId#FIRST}. */
    public static Builder forNode(RaftNode<?> node) {
        return new Builder(new AdminActions(AdminEnvironment.SYSTEM, null, requireNonNull(node, "node")))
                .protectLike(() -> Protection.of(node));
    }

    private void accept() {
        while (!port.isClosed()) {
            try {
                connections.forEach(AdminConnection::closeIfLate);
                begin(new AdminConnection(port.accept()));
            } catch (SocketTimeoutException e) {
                continue;
            } catch (Throwable e) {
                if (!port.isClosed()) {
                    LOG.warn("cannot accept a connection for administration on {}: {}", address(), e.toString());
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
                }
            }
        }
        connections.forEach(AdminConnection::close);
    }

    private void begin(AdminConnection connection) {
        // Silent connections must not lock the administrators out.
        if (connections.size() >= MAX_CONNECTIONS) {
            AdminConnection oldest = connections.stream()
                    .filter(AdminConnection::isAnonymous)
                    .min(Comparator.comparingLong(AdminConnection::deadlineNanos))
                    .orElse(connection);
            connections.remove(oldest);
            oldest.close();
        }
        connections.add(connection);
        try {
            Thread thread = new Thread(() -> serve(connection), "jangada-admin-call");
            thread.setDaemon(true);
            thread.start();
        } catch (Error e) {
            connections.remove(connection);
            connection.close();
            throw e;
        }
    }

    private void serve(AdminConnection connection) {
        try (connection) {
            // The callers of a port without certificates wait for the greeting. With a secret, TLS begins after it.
            boolean certificates = !administrators.isEmpty();
            if (!certificates) {
                AdminWire.write(connection.out(), AdminWire.GREETING);
            }
            String caller = "a caller in plain text";
            String refusal = acceptsPlainText ? null : NEEDS_SECRET;
            if (certificates || connection.beginsTls()) {
                if (credentials == null) {
                    AdminWire.write(connection.out(), AdminWire.GREETING);
                    return;
                }
                X500Principal subject = connection.acceptTls(credentials).getSubjectX500Principal();
                AdminWire.write(connection.out(), AdminWire.GREETING);
                caller = certificates ? CertificateName.onlyIn(subject) : "a caller with the secret";
                refusal = !certificates || administrators.contains(caller)
                        ? null
                        : "The certificate " + CertificateText.quoted(caller) + " has no right to administer. Use one"
                                + " whose common name is among the administrators of the server";
            }
            Request request = AdminWire.read(
                    connection.in(), refusal == null ? MAX_ACCEPTED_BYTES : MAX_REQUEST_BYTES, Request.class);
            if (refusal == null) {
                connection.trust();
                actions.answer(request, caller, connection);
            } else {
                LOG.warn("rejected a call for administration: {}", refusal);
                AdminWire.write(connection.out(), new Reply(refusal, false, null));
            }
        } catch (IOException e) {
            LOG.debug("a connection for administration has ended: {}", SafeText.escape(e));
        } finally {
            connections.remove(connection);
        }
    }

    /** Returns the address on which this server listens. */
    public InetSocketAddress address() {
        return new InetSocketAddress(port.getInetAddress(), port.getLocalPort());
    }

    /** Closes the port and all connections, but no node. */
    @Override
    public void close() throws IOException {
        if (credentials != null) {
            credentials.close();
        }
        port.close();
        try {
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The settings of a server. Not thread-safe. */
    public static final class Builder extends ProtectedBuilder<Builder> {
        private final AdminActions actions;
        private @Nullable TlsFiles files;
        private Set<String> administrators = Set.of();

        private Builder(AdminActions actions) {
            this.actions = actions;
        }

        @Override
        protected Builder chained() {
            return this;
        }

        /**
         * Requires a client certificate instead of a secret. The PEM files are read again when they change.
         *
         * @param certificates the certificate of this server, valid for the host by which callers reach it
         * @param authorities the authorities that sign the certificates of the callers
         * @param names the common names of the certificates that may call, at least one
         */
        public Builder tls(Path certificates, Path key, Path authorities, Set<String> names) {
            if (names.isEmpty() || names.stream().anyMatch(String::isBlank)) {
                throw new IllegalArgumentException(
                        "names is " + names + ". Name the certificate of each administrator");
            }
            administrators = Set.copyOf(names);
            files = new TlsFiles(
                    requireNonNull(certificates, "certificates"),
                    requireNonNull(key, "key"),
                    requireNonNull(authorities, "authorities"),
                    null);
            return this;
        }

        /**
         * Starts the server.
         *
         * @param address the {@code host:port} to listen on. Port 0 selects a free port
         * @throws IOException if the address or a TLS file cannot be used. The message says why and what to do
         */
        public AdminServer start(String address) throws IOException {
            InetSocketAddress listen = AdminWire.address(address);
            Protection protection = checkedProtection(files != null);
            if (files != null && protection.acceptsPlainText()) {
                throw new IllegalStateException(
                        "Cannot combine acceptPlainText() with tls() on an admin port. Remove it,"
                                + " and give the callers their certificates");
            }
            TlsSetup credentials = files == null
                    ? Port.ADMIN.open(protection, true, List.of(listen))
                    : TlsSetup.ofFiles("administration", files, null);
            ServerSocket port = new ServerSocket();
            try {
                bind(port, listen);
                AdminServer server = new AdminServer(this, port, credentials, protection);
                server.acceptor.start();
                return server;
            } catch (Throwable e) {
                Optional.ofNullable(credentials).ifPresent(TlsSetup::close);
                port.close();
                throw e;
            }
        }

        private void bind(ServerSocket port, InetSocketAddress listen) throws IOException {
            String failure =
                    "Cannot listen for administration on " + listen.getHostString() + ":" + listen.getPort() + ": ";
            InetSocketAddress resolved = new InetSocketAddress(listen.getHostString(), listen.getPort());
            try {
                port.setReuseAddress(true);
                port.setSoTimeout(CHECK_MILLIS);
                port.bind(resolved);
            } catch (IOException e) {
                throw new IOException(failure + e.getMessage() + ". Use an address of this machine and a free port", e);
            }
        }
    }
}
