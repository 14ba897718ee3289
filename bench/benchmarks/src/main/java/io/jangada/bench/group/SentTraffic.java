package io.jangada.bench.group;

import io.jangada.bench.measure.Processes;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The bytes and the packets with data that some processes have sent on their open TCP connections. */
record SentTraffic(long bytes, long packets) {
    private static final Pattern SOCKET = Pattern.compile("pid=(\\d+),.* bytes_sent:(\\d+) .* data_segs_out:(\\d+)");

    /** Reads the counters of the kernel with {@code ss}. Returns null if this program is not installed. */
    static @Nullable SentTraffic of(Processes processes) throws InterruptedException {
        Process ss;
        try {
            ss = new ProcessBuilder("ss", "--tcp", "--info", "--numeric", "--processes", "--oneline")
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            return null;
        }
        SentTraffic traffic = parse(
                ss.inputReader().lines().toList(),
                processes.handles().stream().map(ProcessHandle::pid).toList());
        return ss.waitFor() == 0 ? traffic : null;
    }

    static SentTraffic parse(List<String> lines, List<Long> pids) {
        long bytes = 0;
        long packets = 0;
        for (String line : lines) {
            Matcher socket = SOCKET.matcher(line);
            if (socket.find() && pids.contains(Long.valueOf(socket.group(1)))) {
                bytes += Long.parseLong(socket.group(2));
                packets += Long.parseLong(socket.group(3));
            }
        }
        return new SentTraffic(bytes, packets);
    }

    /** Adds the bytes and the packets between two measurements to a row, each divided by its divisor. */
    static void addTo(
            List<@Nullable Object> row,
            @Nullable SentTraffic before,
            @Nullable SentTraffic after,
            double bytesDivisor,
            double packetsDivisor) {
        if (before == null || after == null) {
            row.add(null);
            row.add(null);
        } else {
            row.add((after.bytes - before.bytes) / bytesDivisor);
            row.add((after.packets - before.packets) / packetsDivisor);
        }
    }
}
