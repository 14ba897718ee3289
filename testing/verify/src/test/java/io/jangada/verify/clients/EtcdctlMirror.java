package io.jangada.verify.clients;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.Waiting;
import java.time.Duration;
import java.util.List;

/** A running {@code etcdctl make-mirror}, which copies keys to another prefix of the same cluster. */
final class EtcdctlMirror implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Etcdctl copies;
    private final String key;
    private final ChildProcess process;

    EtcdctlMirror(Etcdctl source, String destination, String suffix) {
        this.copies = source.at(List.of(destination)).patient();
        this.key = "mirrored" + suffix;
        this.process = source.patient()
                .start(key + ".log", "make-mirror", "--prefix", key, "--dest-prefix", "copy-of-" + key, destination);
    }

    /** Puts a value and waits for its copy. */
    void check(String value) {
        copies.call("put", key, value);
        Waiting.until(
                "the copy of " + value,
                LIMIT,
                () -> copies.call("get", "copy-of-" + key, "--print-value-only").equals(value + "\n"),
                process::log);
    }

    @Override
    public void close() {
        process.close();
    }
}
