package io.jangada.server.net;

import java.util.Locale;

/**
 * All limits for clients, in the order in which a request passes them. The log and the metrics name each refusal by
 * {@link #label}. To add a limit, add a constant here and a row to {@code docs/server/configuration.md}.
 */
public enum Limit {
    CONNECTIONS("too many connections are open; close some, or raise JANGADA_MEMORY and the file limit"),
    CONTROL_FRAMES(
            100_000,
            "the connection sends too many resets, pings, settings or empty frames of HTTP/2, or too many key updates"
                    + " or handshakes of TLS"),
    HEADER_BYTES(64 << 10, "the headers are too large"),
    REQUEST_TIME(60, "the client took too long to send its request"),
    REQUEST_BYTES("the request is larger than --max-request-bytes, or its JSON needs a higher JANGADA_MEMORY"),
    REQUEST_FIELDS(100_000, "the request has too many fields or levels"),
    LASTING_MEMORY("watches, streams and waiting locks fill their memory; close some, or raise JANGADA_MEMORY"),
    MEMORY_WAIT(10, "no memory became free in time; send less at once, or raise JANGADA_MEMORY"),
    STALLED_CLIENT(1, "the client sends or reads too slowly while other calls wait for memory"),
    PENDING_REQUESTS("--max-pending-requests requests are in progress"),
    INDEX_MEMORY("the index of keys fills its memory; delete keys and compact, or raise JANGADA_MEMORY of all members"),
    APPLY_LAG(5_000, "this member has too many committed entries to apply"),
    LOG_QUEUE("too many commands or reads wait for the cluster"),
    DISK_SPACE("the disk or --quota-backend-bytes is full; add space, or delete small ranges and compact after each"),
    READ_QUEUE(10_000, "too many reads wait for a thread"),
    LOGINS(1_000, "too many logins wait or have failed"),
    BACKUPS(2, "too many backups are in progress"),
    RESPONSE_BYTES("the response is too large for the memory; read in parts, or raise JANGADA_MEMORY"),
    RESPONSE_TIME(60, "the client took too long to read its response");

    private final int value;
    private final String reason;

    Limit(String reason) {
        this(0, reason);
    }

    Limit(int value, String reason) {
        this.value = value;
        this.reason = reason;
    }

    /** Returns the limit as a count, in bytes or in seconds; 0 if it depends on a setting or on the memory. */
    public int value() {
        return value;
    }

    /** Returns the name in the log, the metrics and the manual. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the cause of a refusal, for the operator. */
    String reason() {
        return reason;
    }
}
