package io.jangada.bench.parts;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.event.Recovered;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.protocol.Raft;
import java.util.Objects;
import java.util.stream.LongStream;
import org.openjdk.jmh.annotations.Benchmark;

/** Runs the steps of a leader with two followers, from the proposal to the commit rule. */
public class CoreBenchmark extends PartBenchmark {
    private static final NodeId OTHER = NodeId.of(3);

    private final Raft raft =
            Raft.start(RaftConfig.of(LEADER, Membership.ofVoters(LEADER, FOLLOWER, OTHER)), Recovered.NOTHING, 1, 0);
    private final long nowNanos = raft.nextDeadline();
    private final Effects effects = new Effects();
    private final Event proposals = new Event.Propose(LongStream.rangeClosed(1, BATCH)
            .mapToObj(id -> new Proposal(id, new byte[BYTES]))
            .toList());

    /** Elects the leader. */
    public CoreBenchmark() {
        raft.step(new Event.Tick(), nowNanos, effects);
        receive(new PreVoteResponse(FOLLOWER, LEADER, 1, 0, true));
        sync();
        receive(new VoteResponse(FOLLOWER, LEADER, 1, true));
        commit();
    }

    @Benchmark
    public void replicate() {
        effects.clear();
        raft.step(proposals, nowNanos, effects);
        commit();
    }

    private void commit() {
        sync();
        long last = raft.status().lastIndex();
        receive(AppendResponse.matched(FOLLOWER, LEADER, 1, last));
        if (effects.applyTo() != last) {
            throw new IllegalStateException("entry " + last + " was not committed");
        }
        receive(AppendResponse.matched(OTHER, LEADER, 1, last));
        raft.entriesTaken(last);
    }

    private void sync() {
        long sequence = Objects.requireNonNull(effects.write()).sequence();
        effects.clear();
        raft.step(new Event.Persisted(sequence), nowNanos, effects);
    }

    private void receive(Message message) {
        effects.clear();
        raft.receive(message, nowNanos, effects);
    }
}
