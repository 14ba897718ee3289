package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.client.ClientFactory;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.WatchCancelRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchCreateRequest.FilterType;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchProgressRequest;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.watch.Watch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests watches as a client sees them. The store starts at revision 1, so the first put has revision 2. */
class WatchServiceTest {
    private static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    private final TestPort port = new TestPort();
    private final KVGrpc.KVBlockingStub kv = port.client().build(KVGrpc.KVBlockingStub.class);
    private final Received<WatchResponse> received = new Received<>();
    private final StreamObserver<WatchRequest> requests =
            port.client().build(WatchGrpc.WatchStub.class).watch(received);

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void aWatchIsConfirmedAndThenDeliversLaterChanges() throws InterruptedException {
        put("a", "old");
        requests.onNext(create("a").build());
        WatchResponse created = received.next();
        assertThat(created.getCreated()).isTrue();
        assertThat(created.getWatchId()).isZero();
        assertThat(created.getHeader().getRevision()).isEqualTo(2);
        put("b", "other key");
        put("a", "new");
        WatchResponse changed = received.next();
        assertThat(changed.getWatchId()).isZero();
        assertThat(changed.getHeader().getRevision()).isEqualTo(4);
        assertThat(changed.getHeader().getClusterId()).isEqualTo(0xcafe);
        assertThat(texts(changed)).containsExactly("PUT a=new @4");
        assertThat(changed.getEvents(0).hasPrevKv()).isFalse();
    }

    @Test
    void aWatchFromAnEarlierRevisionDeliversAllChangesSinceThenWithTheirPreviousValues() throws InterruptedException {
        put("a", "1");
        put("a", "2");
        delete("a");
        put("a", "3");
        requests.onNext(create("a", 3).andPrevious().build());
        assertThat(received.next().getCreated()).isTrue();
        List<Event> events = events(3);
        assertThat(events.stream().map(WatchServiceTest::text))
                .containsExactly("PUT a=2 @3", "DELETE a= @4", "PUT a=3 @5");
        assertThat(events.stream().map(event -> event.getPrevKv().getValue().toStringUtf8()))
                .containsExactly("1", "2", "");
    }

    @Test
    void aWatchFromALaterRevisionIsSilentUntilThen() throws InterruptedException {
        requests.onNext(create("a", 4).andProgress().build());
        assertThat(received.next().getCreated()).isTrue();
        requests.onNext(PROGRESS);
        // The server handles the requests of a stream in order, so the puts follow the request above.
        requests.onNext(create("other").build());
        assertThat(received.next().getCreated()).isTrue();
        put("a", "2");
        put("a", "3");
        // From the revision before its start, the watch reports its progress.
        WatchResponse next = received.next();
        assertThat(next.getWatchId()).isZero();
        assertThat(next.getHeader().getRevision()).isEqualTo(3);
        assertThat(next.getEventsList()).isEmpty();
        put("a", "4");
        assertThat(events(1).stream().map(WatchServiceTest::text)).containsExactly("PUT a=4 @4");
    }

    @Test
    void aWatchOfCompactedChangesIsCanceled() throws InterruptedException {
        for (int i = 0; i < 5; i++) {
            put("a", "v");
        }
        kv.compact(CompactionRequest.newBuilder().setRevision(5).build());
        requests.onNext(create("a", 3).build());
        assertThat(received.next().getCreated()).isTrue();
        WatchResponse canceled = received.next();
        assertThat(canceled.getCanceled()).isTrue();
        assertThat(canceled.getCompactRevision()).isEqualTo(5);
        assertThat(canceled.getHeader().getRevision()).isZero();
        requests.onNext(create("a", 5).build());
        assertThat(received.next().getCreated()).isTrue();
        assertThat(events(2).stream().map(WatchServiceTest::text)).containsExactly("PUT a=v @5", "PUT a=v @6");
    }

    @Test
    void invalidWatchesAreRejectedAndOthersContinue() throws InterruptedException {
        requests.onNext(create("a").withId(7).build());
        assertThat(received.next().getWatchId()).isEqualTo(7);
        requests.onNext(create("b").withId(7).build());
        assertRejected("mvcc: duplicate watch ID provided on the WatchStream");
        requests.onNext(create("a", -1).build());
        assertRejected("etcdserver: mvcc: required revision has been compacted");
        requests.onNext(create("b").until("a").build());
        assertRejected("mvcc: watcher range is empty");
        put("a", "v");
        assertThat(received.next().getWatchId()).isEqualTo(7);
    }

    private void assertRejected(String reason) throws InterruptedException {
        WatchResponse rejected = received.next();
        assertThat(rejected.getCreated()).isTrue();
        assertThat(rejected.getCanceled()).isTrue();
        assertThat(rejected.getWatchId()).isEqualTo(-1);
        assertThat(rejected.getCancelReason()).isEqualTo(reason);
    }

    @Test
    void watchesOfOneStreamAreIndependent() throws InterruptedException {
        requests.onNext(create("a").withId(1).build());
        requests.onNext(create("").until("\0").build());
        requests.onNext(create("a").until("c").build());
        assertThat(received.next(3).stream().map(WatchResponse::getWatchId)).containsExactly(1L, 0L, 2L);
        put("b", "v");
        assertThat(received.next(2).stream().map(WatchResponse::getWatchId)).containsExactlyInAnyOrder(0L, 2L);
        requests.onNext(cancel(0));
        requests.onNext(cancel(99));
        WatchResponse canceled = received.next();
        assertThat(canceled.getCanceled()).isTrue();
        assertThat(canceled.getWatchId()).isZero();
        put("x", "v");
        put("a", "v");
        assertThat(received.next(2).stream().map(WatchResponse::getWatchId)).containsExactlyInAnyOrder(1L, 2L);
    }

    @Test
    void everyOfManyWatchesGetsAllChangesInOrder() throws InterruptedException {
        int watches = 300;
        for (int i = 0; i < watches; i++) {
            requests.onNext((i % 2 == 0 ? create("a") : create("a").andPrevious()).build());
            assertThat(received.next().getCreated()).isTrue();
        }
        int changes = 40;
        for (int i = 1; i <= changes; i++) {
            put("a", "value " + i);
        }
        Map<Long, List<Event>> events = new HashMap<>();
        for (int count = 0; count < watches * changes; ) {
            WatchResponse response = received.next();
            count += response.getEventsCount();
            events.computeIfAbsent(response.getWatchId(), id -> new ArrayList<>())
                    .addAll(response.getEventsList());
        }
        assertThat(events).hasSize(watches);
        events.forEach((id, own) -> {
            assertThat(own).extracting(event -> event.getKv().getVersion()).isEqualTo(versions(1, changes));
            assertThat(own)
                    .extracting(event -> event.getPrevKv().getVersion())
                    .isEqualTo(id % 2 == 0 ? Collections.nCopies(changes, 0L) : versions(0, changes - 1));
        });
    }

    @Test
    void aWatchPassesTheStreamsOfACrowd() throws InterruptedException {
        int crowd = 300;
        WatchGrpc.WatchStub streams = port.client().build(WatchGrpc.WatchStub.class);
        for (int id = 1; id <= crowd; id++) {
            streams.watch(received).onNext(create("a").withId(id).build());
            received.next();
        }
        requests.onNext(create("b").build());
        received.next();
        // The barrier runs on the event loop of the connection, which afterwards finds all streams notified.
        port.node().inNextBarrier(() -> putAndAwaitListeners("a", "b"));
        kv.range(RangeRequest.newBuilder().setKey(bytes("a")).build());
        List<Long> ids =
                received.next(crowd + 1).stream().map(WatchResponse::getWatchId).toList();
        assertThat(ids).doesNotHaveDuplicates();
        assertThat(ids.indexOf(0L)).isBetween(0, crowd / 2);
    }

    /** The store calls the listeners in the order of the changes. */
    private void putAndAwaitListeners(String... keys) {
        CompletableFuture<Void> called = new CompletableFuture<>();
        try (Watch last = port.store().watches().open(Bytes.of("last"), Bytes.EMPTY, 0, false, () -> {
            called.complete(null);
        })) {
            last.poll(1);
            Stream.concat(Stream.of(keys), Stream.of("last"))
                    .map(key -> new io.jangada.kv.model.PutRequest(Bytes.of(key), Bytes.EMPTY, 0, false, false, false))
                    .forEach(put -> port.node().propose(KvCommands.encode(put)));
            called.orTimeout(1, TimeUnit.MINUTES).join();
        }
    }

    @Test
    void smallAndLargeResponsesKeepTheirOrder() throws InterruptedException {
        List<Integer> sizes = List.of(1, 5_000, 16_300, 16_384, 100_000, 1, 5_000, 1);
        for (int i = 0; i < sizes.size(); i++) {
            put("key " + i, "v".repeat(sizes.get(i)));
        }
        for (int i = 0; i < sizes.size(); i++) {
            requests.onNext(create("key " + i).build());
        }
        assertThat(received.next(sizes.size())).allMatch(WatchResponse::getCreated);
        TxnRequest.Builder all = TxnRequest.newBuilder();
        for (int i = 0; i < sizes.size(); i++) {
            all.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(ByteString.copyFromUtf8("key " + i))
                    .setIgnoreValue(true);
        }
        kv.txn(all.build());
        requests.onNext(PROGRESS);
        assertThat(received.next(sizes.size()))
                .extracting(response -> response.getEvents(0).getKv().getValue().size())
                .isEqualTo(sizes);
        assertProgress(-1, sizes.size() + 2);
    }

    private static List<Long> versions(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    @Test
    void filtersRemoveEvents() throws InterruptedException {
        requests.onNext(create("a").without(FilterType.NOPUT).build());
        requests.onNext(create("a").without(FilterType.NODELETE).build());
        received.next(2);
        put("a", "1");
        delete("a");
        List<WatchResponse> responses = new ArrayList<>(received.next(2));
        put("a", "2");
        responses.add(received.next());
        assertThat(responses.stream()
                        .filter(response -> response.getWatchId() == 0)
                        .flatMap(response -> texts(response).stream()))
                .containsExactly("DELETE a= @3");
        assertThat(responses.stream()
                        .filter(response -> response.getWatchId() == 1)
                        .flatMap(response -> texts(response).stream()))
                .containsExactly("PUT a=1 @2", "PUT a=2 @4");
    }

    @Test
    void theChangesOfARevisionAreSplitOnlyIfTheClientSupportsIt() throws InterruptedException {
        requests.onNext(create("a").until("b").andPrevious().inFragments().build());
        received.next();
        put("a1", "v".repeat(1 << 20));
        put("a2", "v".repeat(1 << 20));
        received.next(2);
        requests.onNext(create("a").until("b").andPrevious().build());
        received.next();
        kv.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(bytes("a"))
                .setRangeEnd(bytes("b"))
                .build());
        List<WatchResponse> responses = new ArrayList<>(received.next(3));
        responses.sort((one, other) -> Long.compare(one.getWatchId(), other.getWatchId()));
        assertThat(responses.stream().map(WatchResponse::getFragment)).containsExactly(true, false, false);
        assertThat(responses.stream().map(WatchResponse::getEventsCount)).containsExactly(1, 1, 2);
    }

    /** etcd's Go client collects one fragmented response for each stream, and loses events if another interrupts it. */
    @Test
    void noOtherResponseComesBetweenTheFragmentsOfARevision() throws InterruptedException {
        int keys = 12;
        for (int i = 0; i < keys; i++) {
            put("a" + i, "v".repeat(1 << 20));
        }
        for (int i = 0; i < 2; i++) {
            requests.onNext(create("a").until("b").andPrevious().inFragments().build());
        }
        received.next(2);
        kv.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(bytes("a"))
                .setRangeEnd(bytes("b"))
                .build());
        WatchResponse previous = received.next();
        requests.onNext(create("c").build());

        boolean created = false;
        for (int events = previous.getEventsCount(); events < 2 * keys || !created; ) {
            WatchResponse next = received.next();
            if (previous.getFragment()) {
                assertThat(next.getWatchId()).isEqualTo(previous.getWatchId());
            }
            events += next.getEventsCount();
            created |= next.getCreated();
            previous = next;
        }
        assertThat(previous.getFragment()).isFalse();
    }

    @Test
    void aRequestedProgressReportFollowsAllEvents() throws InterruptedException {
        requests.onNext(PROGRESS);
        assertProgress(-1, 1);
        for (int i = 0; i < 30; i++) {
            put("a", "v");
        }
        requests.onNext(create("a", 2).build());
        requests.onNext(create("b").build());
        requests.onNext(PROGRESS);
        List<Long> revisions = new ArrayList<>();
        WatchResponse next = received.next();
        while (next.getWatchId() != -1) {
            next.getEventsList().forEach(event -> revisions.add(event.getKv().getModRevision()));
            next = received.next();
        }
        assertThat(revisions).hasSize(30).isSorted();
        assertThat(next.getHeader().getRevision()).isEqualTo(31);
    }

    @Test
    void idleWatchesReportTheirProgressIfRequested() throws InterruptedException {
        requests.onNext(create("b").build());
        requests.onNext(create("a").andProgress().build());
        received.next(2);
        assertProgress(1, 1);
        put("x", "v");
        WatchResponse next = received.next();
        while (next.getHeader().getRevision() == 1) {
            next = received.next();
        }
        assertThat(next.getWatchId()).isEqualTo(1);
        assertThat(next.getHeader().getRevision()).isEqualTo(2);
    }

    private void assertProgress(long id, long revision) throws InterruptedException {
        WatchResponse progress = received.next();
        assertThat(progress.getWatchId()).isEqualTo(id);
        assertThat(progress.getEventsCount()).isZero();
        assertThat(progress.getCreated()).isFalse();
        assertThat(progress.getHeader().getRevision()).isEqualTo(revision);
    }

    @Test
    void aHalfClosedStreamLastsUntilItsLastWatchEnds() throws InterruptedException {
        requests.onNext(create("a").build());
        requests.onCompleted();
        assertThat(received.next().getCreated()).isTrue();
        put("a", "v");
        assertThat(texts(received.next())).containsExactly("PUT a=v @2");
        put("a", "v");
        kv.compact(CompactionRequest.newBuilder().setRevision(3).build());
        received.next();
        Received<WatchResponse> other = new Received<>();
        StreamObserver<WatchRequest> shorter =
                port.client().build(WatchGrpc.WatchStub.class).watch(other);
        shorter.onNext(create("a", 2).build());
        shorter.onCompleted();
        assertThat(other.next(2).get(1).getCompactRevision()).isEqualTo(3);
        assertThat(other.end()).isEqualTo("completed");
    }

    /** Clients continue with another member after this error. */
    @Test
    void aStoppingServerEndsItsStreams() throws InterruptedException {
        requests.onNext(create("a").build());
        received.next();
        port.stop();
        assertThat(received.end()).isEqualTo("UNAVAILABLE etcdserver: server stopped");
    }

    @Test
    void onlyStreamsThatRequireALeaderEndWithoutOne() throws InterruptedException {
        Received<WatchResponse> demanding = new Received<>();
        StreamObserver<WatchRequest> unused = port.client()
                .setHeader("hasleader", "true")
                .build(WatchGrpc.WatchStub.class)
                .watch(demanding);
        unused.onNext(create("a").build());
        demanding.next();
        requests.onNext(create("a").build());
        received.next();
        port.node().lead(NodeId.NONE, 4);
        assertThat(demanding.end()).isEqualTo("UNAVAILABLE etcdserver: no leader");
        port.node().lead(TestPort.SELF, 5);
        put("a", "v");
        assertThat(texts(received.next())).containsExactly("PUT a=v @2");
    }

    /** If the server kept all changes for the slow client in memory, that client would not need the compacted ones. */
    @Test
    void aClientThatDoesNotReadCostsLittleMemoryAndDelaysNobody() throws InterruptedException {
        Received<WatchResponse> slow = new Received<>();
        CompletableFuture<ClientCallStreamObserver<WatchRequest>> slowCall = new CompletableFuture<>();
        try (ClientFactory connection = ClientFactory.builder().build()) {
            port.client()
                    .factory(connection)
                    .build(WatchGrpc.WatchStub.class)
                    .watch(new SlowReader(slow, slowCall))
                    .onNext(create("a").build());
            assertThat(slow.next().getCreated()).isTrue();
            requests.onNext(create("a").build());
            received.next();
            String value = "v".repeat(1 << 20);
            for (int i = 0; i < 16; i++) {
                put("a", value);
                assertThat(received.next().getEventsCount()).isEqualTo(1);
            }
            // A compaction waits a short time for watches. A physical one returns after that.
            kv.compact(CompactionRequest.newBuilder()
                    .setRevision(17)
                    .setPhysical(true)
                    .build());
            slowCall.join().request(1_000);
            int events = 0;
            WatchResponse next = slow.next();
            while (!next.getCanceled()) {
                events += next.getEventsCount();
                next = slow.next();
            }
            assertThat(next.getCompactRevision()).isEqualTo(17);
            assertThat(events).isLessThan(10);
        }
    }

    /** Reads one response, and more only on request. */
    private record SlowReader(
            Received<WatchResponse> received, CompletableFuture<ClientCallStreamObserver<WatchRequest>> call)
            implements ClientResponseObserver<WatchRequest, WatchResponse> {
        @Override
        public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
            stream.disableAutoRequestWithInitial(1);
            call.complete(stream);
        }

        @Override
        public void onNext(WatchResponse response) {
            received.onNext(response);
        }

        @Override
        public void onError(Throwable failure) {
            received.onError(failure);
        }

        @Override
        public void onCompleted() {
            received.onCompleted();
        }
    }

    private void put(String key, String value) {
        kv.put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build());
    }

    private void delete(String key) {
        kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    /** Waits for this number of events, in any number of responses. */
    private List<Event> events(int count) throws InterruptedException {
        List<Event> events = new ArrayList<>();
        while (events.size() < count) {
            events.addAll(received.next().getEventsList());
        }
        return events;
    }

    private static List<String> texts(WatchResponse response) {
        return response.getEventsList().stream().map(WatchServiceTest::text).toList();
    }

    private static String text(Event event) {
        return event.getType() + " " + event.getKv().getKey().toStringUtf8() + "="
                + event.getKv().getValue().toStringUtf8() + " @"
                + event.getKv().getModRevision();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static Creation create(String key) {
        return create(key, 0);
    }

    private static Creation create(String key, long startRevision) {
        return new Creation(WatchCreateRequest.newBuilder().setKey(bytes(key)).setStartRevision(startRevision));
    }

    private static WatchRequest cancel(long id) {
        return WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build();
    }

    /** A request for a watch. */
    private record Creation(WatchCreateRequest.Builder options) {
        Creation withId(long id) {
            options.setWatchId(id);
            return this;
        }

        Creation until(String rangeEnd) {
            options.setRangeEnd(bytes(rangeEnd));
            return this;
        }

        Creation andPrevious() {
            options.setPrevKv(true);
            return this;
        }

        Creation andProgress() {
            options.setProgressNotify(true);
            return this;
        }

        Creation without(FilterType filter) {
            options.addFilters(filter);
            return this;
        }

        Creation inFragments() {
            options.setFragment(true);
            return this;
        }

        WatchRequest build() {
            return WatchRequest.newBuilder().setCreateRequest(options).build();
        }
    }
}
