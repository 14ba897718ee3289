package io.jangada.verify.clients;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** etcdctl, with a process for each request, and processes that run all the time. */
final class EtcdctlClient implements TestedClient {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final List<ChildProcess> running = new ArrayList<>();
    private final Etcdctl etcdctl;

    EtcdctlClient(Etcdctl etcdctl) {
        this.etcdctl = etcdctl;
    }

    @Override
    public boolean putAtVersion(String key, long version, String value) throws IOException {
        String txn = "version(\"" + key + "\") = \"" + version + "\"\n\nput " + key + " " + value + "\n\n\n";
        return request(txn, "txn").startsWith("SUCCESS");
    }

    @Override
    public String get(String key) throws IOException {
        return request("", "get", key, "--print-value-only").strip();
    }

    private String request(String input, String... arguments) throws IOException {
        ChildProcess.Finished finished = etcdctl.run(input, LIMIT, arguments);
        if (finished.exitCode() != 0) {
            throw new IOException(finished.output());
        }
        return Etcdctl.withoutWarnings(finished.output());
    }

    @Override
    public void watch(String key) {
        start("watch", key);
    }

    /** Returns each third line: a watch prints the kind of the event, the key and the value. */
    @Override
    public List<String> watched() {
        List<String> lines =
                Etcdctl.withoutWarnings(running.get(0).log()).lines().toList();
        return IntStream.range(0, lines.size() / 3)
                .mapToObj(event -> lines.get(3 * event + 2))
                .toList();
    }

    @Override
    public List<String> hold(String name, int ttlSeconds) {
        String lease =
                etcdctl.call("lease", "grant", Integer.toString(ttlSeconds)).split(" ", -1)[1];
        start("lease", "keep-alive", lease);
        String leased = "leased/" + name;
        etcdctl.call("put", leased, name, "--lease", lease);
        ChildProcess lock = start("lock", "lock/" + name, "--ttl", Integer.toString(ttlSeconds));
        ChildProcess election = start("elect", "election/" + name, name);
        return List.of(leased, firstLine(lock), firstLine(election));
    }

    private static String firstLine(ChildProcess process) {
        Waiting.until("a key", LIMIT, () -> process.log().contains("\n"), process::log);
        return process.log().lines().findFirst().orElseThrow();
    }

    private ChildProcess start(String... arguments) {
        ChildProcess process = etcdctl.start("etcdctl-" + System.nanoTime() + ".log", arguments);
        running.add(process);
        return process;
    }

    @Override
    public void close() {
        running.forEach(ChildProcess::close);
    }
}
