package io.jangada.server.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.transport.tls.TlsFailure;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLHandshakeException;

/** Classifies and describes failed calls. */
public final class CallProblem {
    private static final String NO_SERVER = "no server there";

    private static final String USE_CLIENT_PORT = "use the port of --listen-client-urls";

    private CallProblem() {}

    /** Returns the failure of a request that was never sent, with the text for {@link #unreachable(Throwable)}. */
    static StatusRuntimeException notConnected(String reason) {
        return Status.UNAVAILABLE
                .withDescription(reason)
                .withCause(new NotConnectedException(reason))
                .asRuntimeException();
    }

    private static final class NotConnectedException extends ConnectException {
        private static final long serialVersionUID = 1L;

        NotConnectedException(String reason) {
            super(reason);
        }
    }

    /** Returns true if the server certainly did not receive the request, so that it is safe to repeat. */
    public static boolean neverSent(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    || cause instanceof UnknownHostException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof SSLHandshakeException
                    || cause instanceof NotSslRecordException
                    || isOtherProtocol(cause)
                    || isOtherProtocolWithTls(cause)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the first bytes from the server were not those of HTTP/2. Requests are sent after these. */
    private static boolean isOtherProtocol(Throwable cause) {
        return cause instanceof Http2Exception
                && String.valueOf(cause.getMessage()).startsWith("First received frame was not SETTINGS");
    }

    /** Returns whether the server did not select HTTP/2 in the TLS handshake. */
    private static boolean isOtherProtocolWithTls(Throwable cause) {
        return String.valueOf(cause.getMessage()).startsWith("UNAVAILABLE: Failed ALPN negotiation");
    }

    /** Returns why a request was {@linkplain #neverSent never sent}. */
    public static String unreachable(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownHostException) {
                return "the host name cannot be resolved";
            }
            if (cause instanceof NoRouteToHostException) {
                return "this machine has no route to the host";
            }
            if (isOtherProtocol(cause)) {
                // The message ends with the first bytes from the server. Those of a peer port are "JNGD".
                return String.valueOf(cause.getMessage()).contains("bytes: 4a4e4744")
                        ? "it is a peer port; " + USE_CLIENT_PORT
                        : "the program at this port does not speak HTTP/2 without TLS; if it uses TLS, write https://"
                                + " and set its authority with --cacert";
            }
            if (isOtherProtocolWithTls(cause)) {
                return "the program at this port uses TLS, but not HTTP/2; if it is a peer port, " + USE_CLIENT_PORT;
            }
            if (cause instanceof NotConnectedException) {
                return String.valueOf(cause.getMessage());
            }
            if (cause instanceof SSLHandshakeException || cause instanceof NotSslRecordException) {
                return failedHandshake(cause);
            }
        }
        return NO_SERVER;
    }

    private static String failedHandshake(Throwable failure) {
        TlsFailure problem = TlsFailure.of(failure);
        return problem.explain("this client")
                + switch (problem.kind()) {
                    case CERTIFICATE -> "; set its authority with --cacert";
                    case OWN_CERTIFICATE -> "; set one with --cert and --key";
                    case PLAIN_TEXT -> "; write http://";
                    case PARAMETERS, OTHER -> "";
                };
    }

    /** Returns the endpoint, followed by the reason if it is another one than that no server listens there. */
    public static String unreachable(ServerEndpoint endpoint, Throwable failure) {
        String reason = unreachable(failure);
        return reason.equals(NO_SERVER) ? endpoint.toString() : endpoint + " (" + reason + ")";
    }

    /** Returns whether the connection was lost during the call. The outcome of the request is then unknown. */
    public static boolean lostConnection(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String text = String.valueOf(status.getDescription());
        // A status that the server has sent has no cause.
        return status.getCode() == Status.Code.UNAVAILABLE
                && (status.getCause() != null
                        || text.startsWith("Network closed")
                        || text.startsWith("Connection closed"));
    }

    /** Returns the error message of the server, or that the connection was lost. */
    public static String message(ServerEndpoint endpoint, StatusRuntimeException failure) {
        return lostConnection(failure)
                ? "the connection to " + endpoint + " was lost"
                : String.valueOf(failure.getStatus().getDescription());
    }
}
