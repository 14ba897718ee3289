package io.jangada.bench.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Reads how many bytes a running server has allocated on its heap. */
final class ServerAllocation {
    private static final Pattern THREAD = Pattern.compile(" allocated=(\\d+)([BKMG]) ");
    private static final int TIMEOUT_MILLIS = 30_000;

    private ServerAllocation() {}

    /** Reads the metrics of etcd. */
    static long ofGo(String clientUrl) throws IOException {
        return (long) metric(clientUrl, "go_memstats_alloc_bytes_total");
    }

    /** Returns the sum of a metric over all its labels. */
    static double metric(String clientUrl, String name) throws IOException {
        URLConnection connection = URI.create(clientUrl + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        return Pattern.compile("(?m)^" + name + "\\b.* (\\S+)$")
                .matcher(text(connection.getInputStream()))
                .results()
                .mapToDouble(sample -> Double.parseDouble(sample.group(1)))
                .sum();
    }

    /** Reads a thread dump, so the server needs no agent or option. Returns 0 if the dump is not available. */
    static long ofJava(long pid) throws IOException {
        return THREAD.matcher(ThreadDump.of(pid))
                .results()
                .mapToLong(thread -> Long.parseLong(thread.group(1)) << (10 * "BKMG".indexOf(thread.group(2))))
                .sum();
    }

    private static String text(InputStream in) throws IOException {
        try (in) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
