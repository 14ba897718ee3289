package io.jangada.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.jangada.etcd.rpc.DefragmentRequest;
import io.jangada.etcd.rpc.HashKVRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.MoveLeaderRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.server.client.EndpointConnection;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.config.Setting;
import io.jangada.server.embedded.EmbeddedCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Flips bits in the files of running servers, which must repair their stores if there is another copy of the data. */
class DamageRepairTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int KEYS = 200;
    private static final int LARGE = 100;

    /** A key in the middle of its table, because a start reads the first and the last block into the cache. */
    private static final int SMALL = 51;

    private static final Map<Setting, String> SHORT_LOG =
            Map.of(Setting.SNAPSHOT_COUNT, "20", Setting.SNAPSHOT_CATCHUP_ENTRIES, "5");

    private final Path folder;

    DamageRepairTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** The calls that can find a damaged value. */
    enum Read {
        LARGE_VALUE,
        SMALL_VALUE,
        RANGE,
        WATCH,
        HASH,
        APPLYING,
        BACKUP;

        int key() {
            return this == SMALL_VALUE ? SMALL : LARGE;
        }

        Object on(Channel channel) {
            MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(channel);
            return switch (this) {
                case LARGE_VALUE, SMALL_VALUE -> get(channel, key());
                case RANGE -> KVGrpc.newBlockingStub(channel).range(all());
                case WATCH -> watch(channel);
                case HASH -> maintenance.hashKV(HashKVRequest.getDefaultInstance());
                case APPLYING ->
                    KVGrpc.newBlockingStub(channel)
                            .put(PutRequest.newBuilder()
                                    .setKey(DamageRepairTest.key(LARGE))
                                    .setIgnoreValue(true)
                                    .build());
                case BACKUP -> {
                    maintenance.snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(part -> {});
                    yield true;
                }
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSingleMemberRebuildsItsStoreFromItsLog(Read read) throws IOException {
        try (TestServers servers = new TestServers(folder, 1, Map.of())) {
            servers.start(0);
            fill(servers.address(0));
            restartAndDamage(servers, 0, read.key());

            assertUnavailable(servers.address(0), read::on);

            awaitRepair(servers.address(0), servers.dataOf(0), 1);
            assertThat(servers.failure()).isNotDone();
        }
    }

    @Test
    void aMemberRejectsCallsAndIsNotReadyUntilItsStoreIsUpToDate() throws IOException {
        try (TestServers servers = new TestServers(folder, 2, Map.of())) {
            servers.start(0, 1);
            String address = servers.address(0);
            fill(address);
            servers.stop(1);
            restartAndDamage(servers, 0, LARGE);

            assertUnavailable(address, Read.LARGE_VALUE::on);

            await("the new store", () -> setAside(servers.dataOf(0)) == 1);
            assertThatThrownBy(() -> call(address, channel -> get(channel, 0)))
                    .hasMessageStartingWith("UNAVAILABLE: etcdserver: this member is repairing");
            assertThat(httpStatus(address, "/readyz")).isEqualTo(503);
            assertThat(httpStatus(address, "/health?serializable=true")).isEqualTo(503);
            assertThat(httpStatus(address, "/v3/kv/range")).isEqualTo(503);
            assertThat(httpStatus(address, "/livez")).isEqualTo(200);
            servers.start(1);
            awaitRepair(address, servers.dataOf(0), 1);
        }
    }

    @Test
    void aLeaderWhoseSnapshotIsDamagedTooGetsTheStateFromAnotherMember() throws IOException {
        try (TestServers servers = new TestServers(folder, 3, SHORT_LOG)) {
            servers.start(0, 1, 2);
            servers.awaitAnnouncements(0);
            fill(servers.address(0));
            awaitSharedFile(servers, 0);
            servers.stop(0);
            servers.start(0);
            lead(servers, 0);
            damage(servers.dataOf(0), LARGE);

            assertUnavailable(servers.address(0), Read.LARGE_VALUE::on);

            awaitRepair(servers.address(0), servers.dataOf(0), 1);
            assertThat(leads(servers.address(0))).isFalse();
            assertThat(servers.failure()).isNotDone();
        }
    }

    @Test
    void aLeaderFindsDamageWhenItSendsItsSnapshot() throws IOException {
        try (TestServers servers = new TestServers(folder, 3, SHORT_LOG)) {
            servers.start(0, 1, 2);
            servers.awaitAnnouncements(0);
            await("a snapshot of files", () -> hasSnapshotOfFiles(servers, 0));
            lead(servers, 0);
            servers.stop(2);
            fill(servers.address(0));
            awaitSharedFile(servers, 0);
            damage(servers.dataOf(0), LARGE);

            servers.start(2);

            awaitRepair(servers.address(0), servers.dataOf(0), 1);
            awaitRepair(servers.address(2), servers.dataOf(2), 0);
        }
    }

    @Test
    void aSnapshotFindsDamageInANewFile() throws IOException {
        try (TestServers servers = new TestServers(folder, 1, Map.of(Setting.SNAPSHOT_COUNT, "220"))) {
            servers.start(0);
            String address = servers.address(0);
            fill(address);
            restartAndDamage(servers, 0, LARGE);

            await("a failed snapshot", () -> setAside(servers.dataOf(0)) == 1 || !acceptsPut(address));

            awaitRepair(address, servers.dataOf(0), 1);
        }
    }

    @Test
    void theOnlyCopyIsKeptAndItsIntactKeysStayReadable() throws IOException, InterruptedException {
        try (TestServers servers = new TestServers(folder, 1, SHORT_LOG)) {
            servers.start(0);
            String address = servers.address(0);
            fill(address);
            awaitSharedFile(servers, 0);
            Path damaged = restartAndDamage(servers, 0, LARGE);

            assertUnavailable(address, Read.LARGE_VALUE::on);

            await("a server that is not ready", () -> !isReady(address));
            // The server looks for another copy once a second.
            Thread.sleep(1_500);
            assertThat(httpStatus(address, "/readyz")).isEqualTo(503);
            assertThat(httpStatus(address, "/health")).isEqualTo(503);
            assertThat(httpStatus(address, "/livez")).isEqualTo(200);
            assertThat(status(address).getErrorsList()).anyMatch(error -> error.contains("is damaged"));
            assertThat(valueAt(address, 0)).isEqualTo(value(0));
            assertThat(damaged).exists();
            assertThat(setAside(servers.dataOf(0))).isZero();
            assertThat(servers.failure()).isNotDone();
        }
    }

    @Test
    void aServerWhoseDiskKeepsFailingStops() throws Exception {
        try (TestServers servers = new TestServers(folder, 1, Map.of())) {
            servers.start(0);
            String address = servers.address(0);
            fill(address);
            for (int repairs = 1; repairs <= 3; repairs++) {
                flushAndDamage(servers);
                assertUnavailable(address, Read.LARGE_VALUE::on);
                int expected = repairs;
                await("a repair", () -> setAside(servers.dataOf(0)) == expected && isReady(address));
            }

            flushAndDamage(servers);
            assertUnavailable(address, Read.LARGE_VALUE::on);

            assertThat(servers.failure().get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("Replace the disk");
            assertThat(setAside(servers.dataOf(0))).isEqualTo(3);
        }
    }

    @Test
    void anEmbeddedServerIsRepairedAndKeepsItsPort() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(folder, 0, 1)) {
            fill(cluster.endpoints().get(0).getAuthority());
        }
        try (EmbeddedCluster cluster = EmbeddedCluster.start(folder, 0, 1)) {
            String address = cluster.endpoints().get(0).getAuthority();
            damage(folder, LARGE);

            assertUnavailable(address, Read.LARGE_VALUE::on);

            awaitRepair(address, folder, 1);
        }
    }

    private static ByteString key(int key) {
        return ByteString.copyFromUtf8("key-" + key);
    }

    /** Returns bytes that compression leaves unchanged. The store keeps large and small values in different files. */
    private static ByteString value(int key) {
        byte[] value = new byte[key % 2 == 0 ? 2_000 : 200];
        new Random(key).nextBytes(value);
        return ByteString.copyFrom(value);
    }

    private static void fill(String address) {
        call(address, channel -> {
            for (int key = 0; key < KEYS; key++) {
                put(channel, key);
            }
            return true;
        });
    }

    private static Object put(Channel channel, int key) {
        return KVGrpc.newBlockingStub(channel)
                .put(PutRequest.newBuilder()
                        .setKey(key(key))
                        .setValue(value(key))
                        .build());
    }

    private static boolean acceptsPut(String address) {
        try {
            call(address, channel -> put(channel, KEYS));
            return true;
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            return false;
        }
    }

    private static ByteString get(Channel channel, int key) {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(key(key)).setSerializable(true).build();
        return KVGrpc.newBlockingStub(channel).range(request).getKvs(0).getValue();
    }

    private static ByteString valueAt(String address, int key) {
        return call(address, channel -> get(channel, key));
    }

    private static RangeRequest all() {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key-"))
                .setRangeEnd(ByteString.copyFromUtf8("key."))
                .build();
    }

    /** Returns the first event of the large value. */
    private static WatchResponse watch(Channel channel) {
        WatchCreateRequest.Builder create =
                WatchCreateRequest.newBuilder().setKey(key(LARGE)).setStartRevision(1);
        Iterator<WatchResponse> responses = ClientCalls.blockingServerStreamingCall(
                channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT),
                WatchRequest.newBuilder().setCreateRequest(create).build());
        assertThat(responses.next().getCreated()).isTrue();
        return responses.next();
    }

    /** Runs a call on a new connection, because a connection that has failed pauses before it connects again. */
    private static <T> T call(String address, Function<Channel, T> call) {
        try (EndpointConnection connection =
                ServerEndpoint.parse(address, LIMIT).connect()) {
            return call.apply(connection.channel());
        }
    }

    private static void assertUnavailable(String address, Function<Channel, ?> read) {
        assertThatThrownBy(() -> call(address, read))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode())
                                .as(e.getMessage())
                                .isEqualTo(Status.Code.UNAVAILABLE));
    }

    /** Waits until the member is ready and has set so many stores aside. Then checks all values and a write. */
    private static void awaitRepair(String address, Path data, int stores) {
        await("the repair", () -> setAside(data) == stores && isReady(address));
        call(address, channel -> {
            for (int key = 0; key < KEYS; key++) {
                assertThat(get(channel, key)).isEqualTo(value(key));
            }
            return put(channel, KEYS);
        });
    }

    private static StatusResponse status(String address) {
        return call(
                address,
                channel -> MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance()));
    }

    private static boolean leads(String address) {
        StatusResponse status = status(address);
        return status.getLeader() == status.getHeader().getMemberId();
    }

    private static void lead(TestServers servers, int member) {
        await("the member to be ready", () -> isReady(servers.address(member)));
        long id = status(servers.address(member)).getHeader().getMemberId();
        AtomicInteger leader = new AtomicInteger(member);
        await("a leader", () -> leads(servers.address(leader.updateAndGet(last -> (last + 1) % 3))));
        call(
                servers.address(leader.get()),
                channel -> MaintenanceGrpc.newBlockingStub(channel)
                        .moveLeader(
                                MoveLeaderRequest.newBuilder().setTargetID(id).build()));
        await("the leadership", () -> leads(servers.address(member)));
    }

    /** Writes another key, and returns whether the member has a snapshot that consists of files. */
    private static boolean hasSnapshotOfFiles(TestServers servers, int member) {
        call(servers.address(member), channel -> put(channel, KEYS));
        return !files(servers.dataOf(member).resolve("raft"), ".*\\.part").isEmpty();
    }

    /** Writes until all snapshots of the member link to the file with the large value. */
    private static void awaitSharedFile(TestServers servers, int member) {
        await("a snapshot of files", () -> hasSnapshotOfFiles(servers, member));
        Path raft = servers.dataOf(member).resolve("raft");
        for (int newer = 0; newer < 2; newer++) {
            List<Path> before = files(raft, ".*\\.snapshot");
            await(
                    "newer snapshots",
                    () -> hasSnapshotOfFiles(servers, member)
                            && files(raft, ".*\\.snapshot").stream().noneMatch(before::contains));
        }
    }

    /** A restart writes all values to files and empties the caches. */
    private static Path restartAndDamage(TestServers servers, int member, int key) throws IOException {
        servers.stop(member);
        servers.start(member);
        return damage(servers.dataOf(member), key);
    }

    /** A defragmentation writes all values to files. */
    private static void flushAndDamage(TestServers servers) throws IOException {
        call(
                servers.address(0),
                channel -> MaintenanceGrpc.newBlockingStub(channel).defragment(DefragmentRequest.getDefaultInstance()));
        damage(servers.dataOf(0), LARGE);
    }

    /** Flips a bit of a value in the store, in place, so that snapshots that link to its file are damaged too. */
    private static Path damage(Path data, int key) throws IOException {
        String part = value(key).substring(80, 112).toString(ISO_8859_1);
        // After several snapshots, RocksDB merges and deletes tables at any time. The files of large values stay.
        String kind = key == LARGE ? "blob" : "sst";
        for (Path database : files(data.resolve("kv"), "db-.*")) {
            for (Path file : files(database, ".*\\." + kind)) {
                int offset = Files.readString(file, ISO_8859_1).indexOf(part);
                if (offset >= 0) {
                    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                        open.seek(offset);
                        open.write(part.charAt(0) ^ 1);
                    }
                    return file;
                }
            }
        }
        throw new AssertionError("no file of the store has the value of key " + key);
    }

    private static int setAside(Path data) {
        return files(data.resolve("kv"), "damaged-db-.*").size();
    }

    private static List<Path> files(Path parent, String pattern) {
        try (Stream<Path> found = Files.list(parent)) {
            return found.filter(path -> String.valueOf(path.getFileName()).matches(pattern))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isReady(String address) {
        try {
            return httpStatus(address, "/readyz") == 200;
        } catch (SocketTimeoutException e) {
            throw new AssertionError("the server has not responded", e);
        } catch (IOException portIsClosed) {
            return false;
        }
    }

    private static int httpStatus(String address, String path) throws IOException {
        HttpURLConnection request = (HttpURLConnection)
                URI.create("http://" + address + path).toURL().openConnection(Proxy.NO_PROXY);
        request.setReadTimeout((int) LIMIT.toMillis());
        try {
            return request.getResponseCode();
        } finally {
            request.disconnect();
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as("waited for " + what).isNegative();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }
}
