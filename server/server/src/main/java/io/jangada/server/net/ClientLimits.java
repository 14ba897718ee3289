package io.jangada.server.net;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The limits for connections.
 *
 * @param budget the memory for connections and their calls
 * @param connections the number of connections; one client address gets at most half of them
 * @param handshake the time in which a new connection must finish the TLS handshake
 * @param request the time in which a client must send a whole request, after its first byte
 */
public record ClientLimits(ClientBudget budget, int connections, Duration handshake, Duration request) {
    /** The memory that a connection with TLS needs at least. */
    private static final long CONNECTION_BYTES = 64 << 10;

    private static final Duration HANDSHAKE = Duration.ofSeconds(10);
    private static final Duration REQUEST = Duration.ofMinutes(1);
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");

    /** Returns limits for the memory of this JVM. Half of the file handles are left for the store. */
    public static ClientLimits ofThisMachine(ClientBudget budget) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        long connections = Math.min(heapBytes / CONNECTION_BYTES, fileHandles() / 2);
        return new ClientLimits(budget, (int) Math.min(connections, Integer.MAX_VALUE), HANDSHAKE, REQUEST);
    }

    private static long fileHandles() {
        try {
            Matcher limit = OPEN_FILES.matcher(Files.readString(Path.of("/proc/self/limits")));
            return limit.find() ? Long.parseLong(limit.group(1)) : Long.MAX_VALUE;
        } catch (IOException | NumberFormatException e) {
            return Long.MAX_VALUE; // Not Linux.
        }
    }
}
