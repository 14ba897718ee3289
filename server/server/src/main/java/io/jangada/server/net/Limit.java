package io.jangada.server.net;

import java.util.Locale;

/**
 * All limits for clients, in the order in which a request passes them. The log and the metrics name each refusal by
 * {@link #label}. {@code docs/server/limits.md} has the values.
 */
public enum Limit {
    CONNECTIONS("too many connections are open; close some, or raise the heap and the file limit"),
    CONTROL_FRAMES("the connection sends too many resets, pings or empty frames of HTTP/2"),
    HEADER_BYTES("the headers are too large"),
    REQUEST_TIME("the client took too long to send its request"),
    REQUEST_BYTES("the request is larger than --max-request-bytes"),
    REQUEST_FIELDS("the request has too many fields or levels"),
    LASTING_MEMORY("watches, streams and waiting locks fill their memory; close some, or raise the heap"),
    MEMORY_WAIT("no memory became free in time; send less at once, or raise the heap"),
    STALLED_CLIENT("the client sends or reads too slowly while other calls wait for memory"),
    PENDING_REQUESTS("--max-pending-requests requests are in progress"),
    APPLY_LAG("this member has too many committed entries to apply"),
    LOG_QUEUE("too many commands or reads wait for the cluster"),
    DISK_SPACE("the disk or --quota-backend-bytes is full"),
    READ_QUEUE("too many reads wait for a thread"),
    LOGINS("too many logins wait or have failed"),
    BACKUPS("too many backups are in progress"),
    RESPONSE_BYTES("the response is too large for the memory; read in parts, or raise the heap"),
    RESPONSE_TIME("the client took too long to read its response");

    private final String reason;

    Limit(String reason) {
        this.reason = reason;
    }

    /** Returns the name in the log, the metrics and the manual. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the cause of a refusal, for the operator. */
    public String reason() {
        return reason;
    }
}
