package io.jangada.server.rpc;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.grpc.Status;
import io.jangada.api.internal.SafeText;
import io.netty.handler.codec.http.HttpResponseStatus;

/** The errors of the JSON gateway, with the fields of all versions of etcd. */
final class JsonErrors {
    private static final int MAX_MESSAGE_CHARS = 2000;
    private static final HttpResponseStatus CLIENT_CLOSED_REQUEST =
            new HttpResponseStatus(499, "Client Closed Request");

    private JsonErrors() {}

    static HttpResponseStatus httpStatus(Status.Code code) {
        return switch (code) {
            case OK -> HttpResponseStatus.OK;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case CANCELLED -> CLIENT_CLOSED_REQUEST;
            case INTERNAL, UNKNOWN, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }

    /** Returns the error as the whole body of a response. */
    static String body(Status status) {
        JsonObject body = new JsonObject();
        body.addProperty("error", text(status));
        body.addProperty("code", status.getCode().value());
        body.addProperty("message", text(status));
        body.add("details", new JsonArray());
        return body.toString();
    }

    /** Returns the error as the last line of a stream. */
    static String line(Status status) {
        HttpResponseStatus http = httpStatus(status.getCode());
        JsonObject error = new JsonObject();
        error.addProperty("grpc_code", status.getCode().value());
        error.addProperty("http_code", http.code());
        error.addProperty("message", text(status));
        error.addProperty("http_status", http.reasonPhrase());
        JsonObject line = new JsonObject();
        line.add("error", error);
        return line.toString();
    }

    private static String text(Status status) {
        return SafeText.escape(status.getDescription(), MAX_MESSAGE_CHARS);
    }
}
