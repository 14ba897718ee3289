package io.jangada.verify.golden;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.WatchCancelRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchProgressRequest;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Golden answers of the Watch service. */
final class GoldenWatchTest extends GoldenKvAnswers {
    private final Received<WatchResponse> received = new Received<>();
    private final Channel member = members().nextChannel();
    private final StreamObserver<WatchRequest> stream =
            WatchGrpc.newStub(member).watch(received);

    GoldenWatchTest(Target target, GoldenTargets targets) {
        super(targets.shared(target));
    }

    @AfterEach
    void end() {
        stream.onCompleted();
    }

    /** Returns a request for all keys of this test. */
    private WatchCreateRequest.Builder all() {
        return WatchCreateRequest.newBuilder().setKey(folderStart()).setRangeEnd(folderEnd());
    }

    /**
     * Creates a watch and returns its id. The member must know all earlier writes, because "now" is its own revision.
     */
    private long create(WatchCreateRequest.Builder request) throws InterruptedException {
        assertThat(KVGrpc.newBlockingStub(member).range(ranging("any").build()).hasHeader())
                .isTrue();
        stream.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
        WatchResponse created = received.next();
        assertThat(created.getCreated()).isTrue();
        assertThat(created.getEventsList()).isEmpty();
        return created.getWatchId();
    }

    private List<String> described(WatchResponse response) {
        return response.getEventsList().stream().map(this::described).toList();
    }

    private String described(Event event) {
        String name =
                event.getKv().getKey().toStringUtf8().substring(folderStart().size());
        return event.getType() + " " + name + event.getKv().getValue().toStringUtf8();
    }

    @Test
    void aWatchSendsLaterChangesOneRevisionAtATime() throws InterruptedException {
        put("a", "0");
        assertThat(create(all())).isZero();
        long first = putAt("a", "1");
        // A member that lags may send several revisions in one response.
        WatchResponse put = received.next();
        delete(deleting("a"));
        List<WatchResponse> responses = List.of(put, received.next());
        assertThat(described(responses.get(0))).containsExactly("PUT a1");
        assertThat(responses.get(0).getHeader().getRevision()).isEqualTo(first);
        assertThat(described(responses.get(1))).containsExactly("DELETE a");
        Event deletion = responses.get(1).getEvents(0);
        assertThat(deletion.getKv().getModRevision()).isEqualTo(first + 1);
        assertThat(deletion.getKv().getCreateRevision()).isZero();
        assertThat(deletion.getKv().getVersion()).isZero();
    }

    @Test
    void theIdsOfAStreamCountUpFromZero() throws InterruptedException {
        assertThat(create(all())).isZero();
        assertThat(create(all())).isEqualTo(1);
        put("a", "1");
        assertThat(received.next(2)).extracting(WatchResponse::getWatchId).containsExactlyInAnyOrder(0L, 1L);
    }

    @Test
    void aClientCanChooseAnId() throws InterruptedException {
        assertThat(create(all().setWatchId(77))).isEqualTo(77);
        put("a", "1");
        assertThat(received.next().getWatchId()).isEqualTo(77);
        stream.onNext(
                WatchRequest.newBuilder().setCreateRequest(all().setWatchId(77)).build());
        WatchResponse second = received.next();
        assertThat(second.getCanceled()).isTrue();
        assertThat(second.getWatchId()).isEqualTo(-1);
    }

    @Test
    void allEventsOfATransactionArriveTogetherInTheirOrder() throws InterruptedException {
        put("z", "0");
        create(all());
        txn(TxnRequest.newBuilder()
                .addSuccess(op(putting("c", "1")))
                .addSuccess(op(deleting("z")))
                .addSuccess(op(putting("a", "2"))));
        assertThat(described(received.next())).containsExactly("PUT c1", "DELETE z", "PUT a2");
    }

    @Test
    void aWatchFromAnEarlierRevisionMissesNothing() throws InterruptedException {
        long first = putAt("a", "1");
        put("b", "2");
        delete(deleting("a"));
        create(all().setStartRevision(first + 1));
        put("c", "3");
        StringBuilder seen = new StringBuilder();
        while (!seen.toString().contains("PUT c3")) {
            described(received.next()).forEach(event -> seen.append(event).append("; "));
        }
        assertThat(seen).hasToString("PUT b2; DELETE a; PUT c3; ");
    }

    @Test
    void aWatchFromALaterRevisionWaitsForIt() throws InterruptedException {
        long now = putAt("a", "0");
        create(all().setStartRevision(now + 3));
        put("a", "1");
        put("a", "2");
        put("a", "3");
        assertThat(described(received.next())).containsExactly("PUT a3");
    }

    @Test
    void aWatchFromACompactedRevisionEnds() throws InterruptedException {
        long first = putAt("a", "1");
        long last = putAt("a", "2");
        kv().compact(CompactionRequest.newBuilder().setRevision(last).build());
        long id = create(all().setStartRevision(first));
        WatchResponse end = received.next();
        assertThat(end.getWatchId()).isEqualTo(id);
        assertThat(end.getCanceled()).isTrue();
        assertThat(end.getCompactRevision()).isEqualTo(last);
    }

    @Test
    void previousValuesAreSentOnRequest() throws InterruptedException {
        put("a", "1");
        create(all().setPrevKv(true));
        put("a", "2");
        assertThat(received.next().getEvents(0).getPrevKv().getValue()).isEqualTo(utf8("1"));
        put("new", "1");
        assertThat(received.next().getEvents(0).hasPrevKv()).isFalse();
        delete(deleting("a"));
        assertThat(received.next().getEvents(0).getPrevKv().getValue()).isEqualTo(utf8("2"));
    }

    @Test
    void filtersSuppressPutsOrDeletes() throws InterruptedException {
        long withoutPuts = create(all().addFilters(WatchCreateRequest.FilterType.NOPUT));
        long withoutDeletes = create(all().addFilters(WatchCreateRequest.FilterType.NODELETE));
        // An event that a filter lets through by mistake comes before the last expected event of its watch.
        for (String name : List.of("a", "b")) {
            put(name, "1");
            delete(deleting(name));
        }

        Map<Long, List<String>> seen = new HashMap<>();
        for (int events = 0; events < 4; ) {
            WatchResponse response = received.next();
            seen.computeIfAbsent(response.getWatchId(), _ -> new ArrayList<>()).addAll(described(response));
            events += response.getEventsCount();
        }
        assertThat(seen)
                .isEqualTo(Map.of(
                        withoutPuts, List.of("DELETE a", "DELETE b"), withoutDeletes, List.of("PUT a1", "PUT b1")));
    }

    @Test
    void aCanceledWatchIsConfirmedAndSilent() throws InterruptedException {
        long id = create(all());
        stream.onNext(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
        WatchResponse end = received.next();
        assertThat(end.getCanceled()).isTrue();
        assertThat(end.getWatchId()).isEqualTo(id);
        long next = create(all());
        for (String value : List.of("1", "2")) {
            put("a", value);
            assertThat(received.next().getWatchId()).isEqualTo(next).isNotEqualTo(id);
        }
    }

    @Test
    void aProgressRequestReturnsTheRevisionForAllWatches() throws InterruptedException {
        create(all());
        long revision = putAt("a", "1");
        assertThat(described(received.next())).containsExactly("PUT a1");
        stream.onNext(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
        WatchResponse progress = received.next();
        assertThat(progress.getWatchId()).isEqualTo(-1);
        assertThat(progress.getEventsList()).isEmpty();
        assertThat(progress.getHeader().getRevision()).isEqualTo(revision);
    }
}
