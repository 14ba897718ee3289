package io.jangada.verify.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Uses jetcd. */
final class JetcdClient implements TestedClient {
    private final List<String> watched = new CopyOnWriteArrayList<>();
    private final Client client;

    JetcdClient(List<String> endpoints) {
        client = Client.builder()
                .endpoints(
                        endpoints.stream().map(address -> "http://" + address).toArray(String[]::new))
                .build();
    }

    @Override
    public boolean putAtVersion(String key, long version, String value) throws Exception {
        return await(client.getKVClient()
                        .txn()
                        .If(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.version(version)))
                        .Then(Op.put(bytes(key), bytes(value), PutOption.DEFAULT))
                        .commit())
                .isSucceeded();
    }

    @Override
    public String get(String key) throws Exception {
        return await(client.getKVClient().get(bytes(key)))
                .getKvs()
                .get(0)
                .getValue()
                .toString();
    }

    @Override
    public void watch(String key) {
        client.getWatchClient()
                .watch(
                        bytes(key),
                        response -> response.getEvents()
                                .forEach(event -> watched.add(
                                        event.getKeyValue().getValue().toString())));
    }

    @Override
    public List<String> watched() {
        return List.copyOf(watched);
    }

    @Override
    public List<String> hold(String name, int ttlSeconds) throws Exception {
        long lease = lease(ttlSeconds);
        renew(lease);
        String key = "leased/" + name;
        PutOption option = PutOption.builder().withLeaseId(lease).build();
        await(client.getKVClient().put(bytes(key), bytes(name), option));
        CampaignResponse won =
                await(client.getElectionClient().campaign(bytes("election/" + name), lease, bytes(name)));
        return List.of(
                key,
                await(lock("lock/" + name, lease)),
                won.getLeader().getKey().toString());
    }

    /** Grants a lease. */
    long lease(int ttlSeconds) throws Exception {
        return await(client.getLeaseClient().grant(ttlSeconds)).getID();
    }

    /** Renews a lease until this client is closed. */
    void renew(long lease) {
        client.getLeaseClient().keepAlive(lease, new IgnoredRenewals());
    }

    /** Waits for a lock and returns its key. */
    CompletableFuture<String> lock(String name, long lease) {
        return client.getLockClient()
                .lock(bytes(name), lease)
                .thenApply(LockResponse::getKey)
                .thenApply(ByteSequence::toString);
    }

    void unlock(String key) throws Exception {
        await(client.getLockClient().unlock(bytes(key)));
    }

    @Override
    public void close() {
        client.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    /** The keys with the lease show whether renewals succeed. */
    private static final class IgnoredRenewals implements StreamObserver<LeaseKeepAliveResponse> {
        @Override
        public void onNext(LeaseKeepAliveResponse response) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
