package io.jangada.kv.model;

/**
 * A request with the user on whose behalf it is executed. The store checks the permissions of the user when it applies
 * the request, so a change of permissions takes effect for all requests after it in the log.
 *
 * @param user the name of the user; empty for the server itself, which may do everything
 * @param since the revision at which the user got the credentials with which the client has identified itself. The
 *     request is rejected if the user was deleted, or got another password, since.
 */
public record AuthorizedRequest(String user, long since, KvRequest request) implements KvRequest {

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
