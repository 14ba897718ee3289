package io.jangada.admin;

import io.jangada.admin.AdminWire.Reply;
import io.jangada.admin.AdminWire.Request;
import io.jangada.api.Protection;
import io.jangada.api.internal.SafeText;
import io.jangada.transport.address.HostAndPort;
import io.jangada.transport.tls.Port;
import io.jangada.transport.tls.TlsFailure;
import io.jangada.transport.tls.TlsSetup;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends single calls to servers. Each failure is an {@link AdminException} that names the endpoint. */
record AdminCalls(AdminEnvironment environment, @Nullable TlsSetup tls, Protection protection) {
    private static final int CONNECT_MILLIS = 5_000;
    private static final int MAX_GREETING_BYTES = 100;
    private static final int MAX_REPLY_BYTES = 64 << 20;

    interface Download {
        void read(InputStream backup) throws IOException;
    }

    Reply call(String endpoint, Request request) {
        return call(endpoint, request, null, nothing -> {});
    }

    Reply call(String endpoint, Request request, @Nullable Path upload, Download download) {
        String step = "Cannot reach " + endpoint + ": ";
        String remedy = ". Check that the program runs, and that its AdminServer listens there";
        boolean passes = true;
        InetSocketAddress address = AdminWire.address(endpoint);
        try (TlsSetup secret = secretFor(address);
                Socket plain = environment.newSocket()) {
            plain.connect(new InetSocketAddress(address.getHostString(), address.getPort()), CONNECT_MILLIS);
            plain.setTcpNoDelay(true);
            plain.setSoTimeout(CONNECT_MILLIS);
            step = "Cannot use " + endpoint + ": ";
            remedy = ". Check that this is the port of an AdminServer, and that both sides have the same"
                    + " protection. For a server in plain text, as in release 0.7.0, use --insecure";
            if (secret != null) {
                AdminWire.readLine(plain.getInputStream(), MAX_GREETING_BYTES);
            }
            Socket socket = secured(plain, address, secret == null ? tls : secret);
            InputStream in = new BufferedInputStream(socket.getInputStream());
            if (!AdminWire.readLine(in, MAX_GREETING_BYTES).equals(AdminWire.GREETING)) {
                passes = false;
                throw new IOException("it speaks another protocol");
            }
            step = "The call to " + endpoint + " broke off: ";
            remedy = ". It may have had an effect. "
                    + (request.action() == AdminWire.Action.RESTORE
                            ? "Check the state before you repeat it"
                            : "Repeat it");
            plain.setSoTimeout((int) patience(request).toMillis());
            AdminWire.write(socket.getOutputStream(), request);
            if (upload != null) {
                Files.copy(upload, socket.getOutputStream());
            }
            Reply reply = AdminWire.read(in, MAX_REPLY_BYTES, Reply.class);
            if (reply.error() != null) {
                throw new AdminException(endpoint + ": " + SafeText.escape(reply.error()), reply.safeToRetry());
            }
            plain.setSoTimeout((int) AdminWire.PATIENCE.toMillis());
            download.read(in);
            return reply;
        } catch (IOException e) {
            TlsFailure failure = TlsFailure.of(e);
            if (failure.kind() == TlsFailure.Kind.OTHER) {
                String cause =
                        e instanceof UnknownHostException ? "the name is unknown" : SafeText.escape(failure.detail());
                throw new AdminException(step + cause + remedy, passes);
            }
            throw new AdminException(
                    step + failure.explain("the caller")
                            + ". Check the secrets, or the certificates and authorities, of" + " both sides",
                    false);
        }
    }

    private static Duration patience(Request request) {
        return switch (request.action()) {
            case SNAPSHOT, DOWNLOAD, RESCUE, RESTORE, CREATE, DELETE, DRAIN, COMPARE, OBJECT -> AdminActions.LONG_CALL;
            default -> AdminWire.PATIENCE;
        };
    }

    private @Nullable TlsSetup secretFor(InetSocketAddress address) {
        try {
            return tls == null ? Port.ADMIN.open(protection, false, List.of(address)) : null;
        } catch (IOException e) {
            throw new AdminException(String.valueOf(e.getMessage()), false);
        }
    }

    private static Socket secured(Socket plain, InetSocketAddress address, @Nullable TlsSetup tls) throws IOException {
        return tls == null
                ? plain
                : tls.connect(plain, HostAndPort.withoutFinalDot(address.getHostString()), address.getPort(), true);
    }
}
