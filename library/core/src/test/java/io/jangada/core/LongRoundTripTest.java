package io.jangada.core;

import static io.jangada.core.Core.B;
import static io.jangada.core.Core.ME;
import static io.jangada.core.Core.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.TermStart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the round trips that a leader needs, with a model of its followers in virtual time. */
class LongRoundTripTest {
    private static final int CHUNK = Core.SNAPSHOTS.maxChunkBytes();
    private static final int CHUNKS = 200;
    private static final byte[] LARGE = new byte[1 << 20];

    private final TreeMap<Long, Supplier<Effects>> planned = new TreeMap<>();
    private Core core = Core.settledLeader();
    private long roundTripNanos = 60 * MS;
    /** The time that B needs to receive and store a chunk. */
    private long chunkNanos;

    private long busyUntilNanos = Long.MIN_VALUE;
    private long lastIndexOfB = 4;
    private long bytesOfB;
    /** Returns the offset that B needs after it has stored the bytes before this one. */
    private LongUnaryOperator skip = offset -> offset;

    private int lostChunk = -1;
    private int sentChunks;
    private int openChunks;
    private int mostOpenChunks;

    @Test
    void eachOfTenThousandCommandsPerSecondNeedsOneRoundTrip() {
        List<Long> late = new ArrayList<>();
        for (long command = 1; command <= 5_000; command++) {
            long index = 4 + command;
            long atNanos = core.now + command * MS / 10;
            plan(atNanos, () -> core.propose(index));
            plan(atNanos + roundTripNanos + MS, () -> {
                if (core.raft.status().commitIndex() < index) {
                    late.add(index);
                }
                return new Effects();
            });
        }
        roundTripsUntil(() -> core.raft.status().commitIndex() == 5_004);

        assertThat(late.size()).isZero();
    }

    @Test
    void aRoundTripCarriesSixteenMebibytesOfTheLog() {
        core = Core.leader(new Recovered(Core.logOf(new HardState(4, NodeId.NONE), Collections.nCopies(324, 4L)), 0));
        execute(core.sync());

        assertThat(roundTripsUntil(() -> lastIndexOfB == 325)).isBetween(20L, 23L);
    }

    @Test
    void aSnapshotReachesItsRateLimit() {
        assertThat(sendSnapshot()).isLessThanOrEqualTo(CHUNKS / 6 + 5);
        assertThat(sentChunks).isEqualTo(CHUNKS);
    }

    @Test
    void theRateLimitHolds() {
        roundTripNanos = 25 * MS;

        assertThat(sendSnapshot() * 25).isBetween(CHUNKS * 10L, CHUNKS * 11L);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "60, 7", "300, 8"})
    void aSlowDiskGetsOnlyTheChunksThatTheRoundTripNeeds(long roundTripMillis, int chunks) {
        roundTripNanos = roundTripMillis * MS;
        chunkNanos = 150 * MS;
        sendSnapshot();

        assertThat(mostOpenChunks).isEqualTo(chunks);
        assertThat(sentChunks).isEqualTo(CHUNKS);
    }

    @ParameterizedTest
    @ValueSource(longs = {400, 480, 700, 2_000})
    void aSlowLinkGetsNoChunkTwice(long chunkMillis) {
        chunkNanos = chunkMillis * MS;
        sendSnapshot();

        assertThat(sentChunks).isEqualTo(CHUNKS);
    }

    @Test
    void aStallOfTheFollowerRepeatsNoChunk() {
        chunkNanos = 200 * MS;
        plan(core.now + 5_000 * MS, () -> {
            busyUntilNanos += 2_000 * MS;
            return new Effects();
        });
        sendSnapshot();

        assertThat(sentChunks).isEqualTo(CHUNKS);
    }

    @Test
    void aLostChunkCostsOneWindowAndOneTimeout() {
        lostChunk = 50;

        assertThat(sendSnapshot()).isLessThanOrEqualTo(CHUNKS / 6 + 18);
        assertThat(sentChunks).isEqualTo(CHUNKS + 7);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 64, 100, 1_000})
    void skippedFilesCostNoTimeout(int bytes) {
        skip = offset -> offset == 50L * CHUNK ? offset + bytes : offset;

        assertThat(sendSnapshot()).isLessThanOrEqualTo(CHUNKS / 6 + 8);
        assertThat(mostOpenChunks).isLessThanOrEqualTo(7);
    }

    private long sendSnapshot() {
        LogState log = new LogState(new HardState(4, NodeId.NONE), 11, 12, 3, List.of(new TermStart(11, 4)), List.of());
        core = Core.leader(new Recovered(log, Core.snapshot(10, 3, (long) CHUNKS * CHUNK), 10));
        execute(core.sync());
        return roundTripsUntil(() -> bytesOfB == (long) CHUNKS * CHUNK);
    }

    private long roundTripsUntil(BooleanSupplier done) {
        long startNanos = core.now;
        while (!done.getAsBoolean()) {
            assertThat(core.now - startNanos).isLessThan(3_600_000 * MS);
            if (planned.isEmpty() || core.raft.nextDeadline() < planned.firstKey()) {
                execute(core.timeOut());
            } else {
                core.now = planned.firstKey();
                execute(planned.pollFirstEntry().getValue().get());
            }
        }
        return (core.now - startNanos) / roundTripNanos;
    }

    private void plan(long atNanos, Supplier<Effects> step) {
        long free = atNanos;
        while (planned.putIfAbsent(free, step) != null) {
            free++;
        }
    }

    private void execute(Effects effects) {
        effects.messages().forEach(this::deliver);
        if (effects.write() != null) {
            plan(core.now + 5 * MS, core::sync);
        }
        for (Effects.Load load : effects.loads()) {
            plan(
                    core.now + MS,
                    () -> core.step(new Event.Loaded(load, List.of(Entry.command(load.fromIndex(), 4, LARGE)))));
        }
        for (Effects.ReadChunk read : effects.readChunks()) {
            byte[] chunk = new byte[(int) Math.min(CHUNK, read.snapshot().sizeBytes() - read.offset())];
            plan(core.now, () -> core.step(new Event.ChunkRead(read, chunk)));
        }
    }

    private void deliver(Message message) {
        boolean toB = message.to().equals(B);
        if (message instanceof HeartbeatRequest beat) {
            respond(new HeartbeatResponse(
                    beat.to(),
                    ME,
                    5,
                    beat.round(),
                    toB ? lastIndexOfB : core.raft.status().lastIndex()));
        } else if (message instanceof AppendRequest append) {
            long last = append.prevLogIndex() + append.entries().size();
            if (toB && append.prevLogIndex() > lastIndexOfB) {
                respond(AppendResponse.refused(B, ME, 5, append.prevLogIndex(), 4, lastIndexOfB));
            } else {
                lastIndexOfB = Math.max(lastIndexOfB, toB ? last : 0);
                respond(AppendResponse.matched(append.to(), ME, 5, last));
            }
        } else if (message instanceof SnapshotRequest request
                && (request.chunk().length == 0 || ++sentChunks != lostChunk)) {
            store(request);
        }
    }

    private void respond(Message response) {
        plan(core.now + roundTripNanos, () -> core.receive(response));
    }

    private void store(SnapshotRequest request) {
        int chunks = Integer.signum(request.chunk().length);
        openChunks += chunks;
        mostOpenChunks = Math.max(mostOpenChunks, openChunks);
        busyUntilNanos = Math.max(busyUntilNanos, core.now) + chunks * chunkNanos;
        plan(busyUntilNanos + roundTripNanos, () -> {
            openChunks -= chunks;
            if (request.offset() == bytesOfB) {
                bytesOfB = skip.applyAsLong(bytesOfB + request.chunk().length);
            }
            return core.receive(new SnapshotResponse(
                    B, ME, 5, 10, request.snapshot().fingerprint(), SnapshotOutcome.WANTS_MORE, bytesOfB));
        });
    }
}
