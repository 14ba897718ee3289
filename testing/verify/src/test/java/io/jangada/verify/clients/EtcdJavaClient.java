package io.jangada.verify.clients;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.client.EtcdClient;
import com.ibm.etcd.client.kv.KvClient;
import com.ibm.etcd.client.kv.WatchUpdate;
import com.ibm.etcd.client.utils.EtcdLeaderElection;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** IBM's {@code etcd-java}. */
final class EtcdJavaClient implements TestedClient {
    /** The client renews its lease after this time, and adds it to the smallest time to live that a caller wants. */
    private static final int RENEWAL_SECONDS = 5;

    private final List<String> watched = new CopyOnWriteArrayList<>();
    private final EtcdClient client;
    private @Nullable EtcdLeaderElection election;

    EtcdJavaClient(List<String> endpoints, int ttlSeconds) {
        client = EtcdClient.forEndpoints(endpoints)
                .withPlainText()
                .withSessionTimeoutSecs(ttlSeconds - RENEWAL_SECONDS)
                .build();
    }

    @Override
    public boolean putAtVersion(String key, long version, String value) {
        return client.getKvClient()
                .txnIf()
                .cmpEqual(bytes(key))
                .version(version)
                .then()
                .put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)))
                .sync()
                .getSucceeded();
    }

    @Override
    public String get(String key) {
        return client.getKvClient().get(bytes(key)).sync().getKvs(0).getValue().toStringUtf8();
    }

    @Override
    public void watch(String key) throws Exception {
        KvClient.Watch watch = client.getKvClient().watch(bytes(key)).start(new Values());
        watch.get(60, TimeUnit.SECONDS);
    }

    @Override
    public List<String> watched() {
        return List.copyOf(watched);
    }

    @Override
    public List<String> hold(String name, int ttlSeconds) throws Exception {
        long lease = client.getSessionLease().get(60, TimeUnit.SECONDS);
        ByteString leased = bytes("leased/" + name);
        client.getKvClient().put(leased, bytes(name), lease).sync();
        ByteString lock =
                client.getLockClient().lock(bytes("lock/" + name)).sync().getKey();
        String leader = lead("election/" + name + "/", name);
        return List.of(leased.toStringUtf8(), lock.toStringUtf8(), leader);
    }

    /** Wins an election and returns the key of the candidate. */
    private String lead(String prefix, String candidate) throws InterruptedException {
        EtcdLeaderElection started = new EtcdLeaderElection(client, bytes(prefix), candidate);
        election = started;
        CountDownLatch won = new CountDownLatch(1);
        started.addListener(leads -> won.countDown());
        started.start();
        if (!won.await(60, TimeUnit.SECONDS)) {
            throw new IllegalStateException("won no election within 10 s");
        }
        return prefix + candidate;
    }

    @Override
    public void close() {
        if (election != null) {
            election.close();
        }
        client.close();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private final class Values implements StreamObserver<WatchUpdate> {
        @Override
        public void onNext(WatchUpdate update) {
            update.getEvents()
                    .forEach(event -> watched.add(event.getKv().getValue().toStringUtf8()));
        }

        @Override
        public void onError(Throwable failure) {
            watched.add(failure.toString());
        }

        @Override
        public void onCompleted() {}
    }
}
