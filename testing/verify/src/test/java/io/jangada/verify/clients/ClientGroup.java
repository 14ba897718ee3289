package io.jangada.verify.clients;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A worker for each client of etcd. */
final class ClientGroup implements AutoCloseable {
    private final List<CountingWorker> workers = new ArrayList<>();
    private final int ttlSeconds;
    private final String suffix;

    private ClientGroup(String suffix, int ttlSeconds) {
        this.suffix = suffix;
        this.ttlSeconds = ttlSeconds;
    }

    /**
     * Starts the workers.
     *
     * @param endpoints the leader first; clients that use only one endpoint get one of the others
     * @param suffix end of all names, so that groups do not use the same keys
     */
    static ClientGroup start(List<String> endpoints, Path folder, String suffix, int ttlSeconds) throws IOException {
        ClientGroup group = new ClientGroup(suffix, ttlSeconds);
        group.add("jetcd", new JetcdClient(endpoints));
        group.add("etcd-java", new EtcdJavaClient(endpoints, ttlSeconds));
        group.add("etcdctl", new EtcdctlClient(new Etcdctl(folder, endpoints).patient()));
        group.add("etcd3", new PythonClient("etcd3", endpoints.get(1), folder));
        group.add("etcd3gw", new PythonClient("etcd3gw", endpoints.get(2), folder));
        return group;
    }

    private void add(String name, TestedClient client) {
        workers.add(CountingWorker.start(client, name + suffix, ttlSeconds));
    }

    /** Waits for the keys that exist as long as the clients renew their leases, and returns them. */
    List<String> held() throws Exception {
        List<String> keys = new ArrayList<>();
        for (CountingWorker worker : workers) {
            keys.addAll(worker.held());
        }
        return keys;
    }

    /** Waits until each client has written some more numbers. */
    void awaitProgress() {
        workers.forEach(CountingWorker::awaitProgress);
    }

    /** Checks the results of all clients. */
    void finish() throws Exception {
        for (CountingWorker worker : workers) {
            worker.finish();
        }
    }

    @Override
    public void close() {
        workers.forEach(CountingWorker::close);
    }
}
