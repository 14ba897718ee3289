package io.jangada.cli.client;

import io.jangada.kv.model.KvError;
import io.jangada.server.net.ServerError;
import java.util.List;
import java.util.Map;

/** Remedies for the errors of etcd's API. The server cannot add them, because clients compare the exact text. */
public final class ErrorAdvice {
    private static final String NO_SPACE = """
            The index of keys, a disk or the quota is full. 'jangada status' shows which.
            To free space, run 'jangada del KEY --prefix'. If this is rejected too, delete smaller ranges.
            Only a quota also counts the history: then run 'jangada compact REVISION' after the deletion.
            Or give all servers more memory (JANGADA_MEMORY), disk space or quota (--quota-backend-bytes).
            The alarm ends automatically when there is space.""";

    private static final String TOO_LARGE =
            "Send smaller values or fewer at a time, or raise --max-request-bytes on all servers.";

    private static final List<Map.Entry<String, String>> BY_ERROR = List.of(
            Map.entry(ServerError.NO_SPACE.text(), NO_SPACE),
            Map.entry(
                    ServerError.TOO_MANY_REQUESTS.text(),
                    "The server is overloaded, and its log names the limit. Repeat later, reduce the load, or give the"
                            + " servers more memory (JANGADA_MEMORY)."),
            Map.entry(ServerError.REQUEST_TOO_LARGE.text(), TOO_LARGE),
            Map.entry("message larger than max", TOO_LARGE),
            Map.entry(KvError.TOO_MANY_OPS.text(), "Split the transaction, or raise --max-txn-ops on all servers."),
            Map.entry(
                    KvError.COMPACTED.text(),
                    "That history is already removed. Use a later revision; 'jangada status' prints the current one."),
            Map.entry(KvError.FUTURE_REVISION.text(), "'jangada status' prints the current revision."),
            Map.entry(
                    KvError.USER_EMPTY.text(),
                    "If authentication is enabled, log in with --user NAME and JANGADA_PASSWORD, or with --cert."),
            Map.entry(
                    ServerError.AUTH_FAILED.text(),
                    "Check --user or JANGADA_USER, and JANGADA_PASSWORD. The user root can set a new password with"
                            + " 'jangada user passwd NAME'."),
            Map.entry(
                    KvError.PERMISSION_DENIED.text(),
                    "'jangada user get NAME --detail' prints the permissions of a user. The user root can add some with"
                            + " 'jangada role grant-permission'. Administration needs the role root."),
            Map.entry(KvError.ROOT_USER_MISSING.text(), "Add the user with 'jangada user add root'."),
            Map.entry(
                    ServerError.NO_LEADER.text(),
                    "A majority of the voters must run and reach each other. Check them with 'jangada status'."),
            Map.entry(ServerError.NOT_LEADER.text(), "Name the leader, or all members, with --endpoints."),
            Map.entry(ServerError.NOT_FOR_LEARNERS.text(), "Name a voter with --endpoints."));

    private ErrorAdvice() {}

    /** Returns the lines of advice for the error in this message, or an empty string. */
    public static String of(String message) {
        return BY_ERROR.stream()
                .filter(advice -> message.contains(advice.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }
}
