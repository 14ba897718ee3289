package io.jangada.bench.group;

import io.jangada.bench.measure.Processes;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/** Counts the bytes that some processes have sent on their open TCP connections. */
final class SentTraffic {
    private static final Pattern SOCKET = Pattern.compile("pid=(\\d+),.* bytes_sent:(\\d+) ");

    private SentTraffic() {}

    /** Reads the counters of the kernel with {@code ss}. Returns NaN if this program is not installed. */
    static double bytes(Processes processes) throws InterruptedException {
        Process ss;
        try {
            ss = new ProcessBuilder("ss", "--tcp", "--info", "--numeric", "--processes", "--oneline")
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            return Double.NaN;
        }
        double bytes = parse(
                ss.inputReader().lines().toList(),
                processes.handles().stream().map(ProcessHandle::pid).toList());
        return ss.waitFor() == 0 ? bytes : Double.NaN;
    }

    static double parse(List<String> lines, List<Long> pids) {
        return lines.stream()
                .flatMap(line -> SOCKET.matcher(line).results())
                .filter(socket -> pids.contains(Long.valueOf(socket.group(1))))
                .mapToDouble(socket -> Double.parseDouble(socket.group(2)))
                .sum();
    }
}
