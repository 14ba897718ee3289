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

    private CallProblem() {}

    /** Returns true if the server certainly did not receive the request, so that it is safe to repeat. */
    public static boolean neverSent(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    || cause instanceof UnknownHostException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof SSLHandshakeException
                    || cause instanceof NotSslRecordException
                    || isOtherProtocol(cause)) {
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
                return "the program at this port does not speak HTTP/2 without TLS";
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
                    case PLAIN_TEXT, PARAMETERS, OTHER -> "";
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
