package io.jangada.bench.parts;

import io.jangada.core.event.Recovered;
import io.jangada.core.log.RaftLog;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.replication.CommitRule;
import org.openjdk.jmh.annotations.Benchmark;

/** Computes the commit index of three voters. The result is for one acknowledgement, which covers a whole batch. */
public class CommitRuleBenchmark extends PartBenchmark {
    private final Membership membership = Membership.ofVoters(LEADER, FOLLOWER, NodeId.of(3));
    private final RaftLog log = new RaftLog(Recovered.NOTHING, 1 << 20);
    private final long[] matches = {0, BATCH, 0, 1};

    public CommitRuleBenchmark() {
        for (int index = 1; index <= BATCH; index++) {
            log.append(Entry.command(index, 1, new byte[BYTES]));
        }
    }

    @Benchmark
    public long commitIndex() {
        long sum = 0;
        for (int index = 1; index <= BATCH; index++) {
            matches[(int) FOLLOWER.value()] = index;
            sum += CommitRule.commitIndex(log, membership, 1, node -> matches[(int) node.value()]);
        }
        return sum;
    }
}
