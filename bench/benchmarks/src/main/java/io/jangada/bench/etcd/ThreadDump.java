package io.jangada.bench.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the threads of a running Java process with {@code jcmd}. */
final class ThreadDump {
    /** The ID of the operating system is hexadecimal or decimal, depending on the version of Java. */
    private static final Pattern THREAD = Pattern.compile("(?m)^\"(.*)\" .* nid=(0x\\p{XDigit}+|\\d+) ");

    private ThreadDump() {}

    /** Returns whether a process is Java. The signal of {@code jcmd} would end other programs. */
    static boolean isAvailable(ProcessHandle process) {
        return process.info().command().orElse("").endsWith("/java");
    }

    static String of(long pid) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process dump = new ProcessBuilder(jcmd, Long.toString(pid), "Thread.print")
                .redirectErrorStream(true)
                .start();
        try (InputStream in = dump.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Returns the names of the threads in a dump by their ID in the operating system. */
    static Map<Long, String> names(String dump) {
        Map<Long, String> names = new HashMap<>();
        THREAD.matcher(dump).results().forEach(thread -> names.put(Long.decode(thread.group(2)), thread.group(1)));
        return names;
    }
}
