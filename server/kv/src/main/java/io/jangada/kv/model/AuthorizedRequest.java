package io.jangada.kv.model;

import org.jspecify.annotations.Nullable;

/**
 * A request with the user on whose behalf it is executed. The store checks the permissions of the user when it applies
 * the request, so a change of permissions takes effect for all requests after it in the log.
 *
 * @param user the name of the user; empty for the server itself, which may do everything
 * @param since the revision at which the user got the credentials with which the client has identified itself. The
 *     request is rejected if the user was deleted, or got another password, since.
 * @param token the ID of the client's token, which a logout can have ended since. It is empty for a certificate, and
 *     null in the format of release 0.7.0
 */
public record AuthorizedRequest(
        String user, long since, @Nullable Bytes token, KvRequest request) implements KvRequest {
    /** Creates a request that does not name a token. */
    public AuthorizedRequest(String user, long since, KvRequest request) {
        this(user, since, null, request);
    }

    /** Returns a request of the server itself, such as an automatic compaction. */
    public static AuthorizedRequest ofServer(KvRequest request) {
        return new AuthorizedRequest("", 0, request);
    }

    /** Returns whether this is a request of the server itself. */
    public boolean isOfServer() {
        return user.isEmpty();
    }

    @Override
    public KvRequest content() {
        return request;
    }
}
