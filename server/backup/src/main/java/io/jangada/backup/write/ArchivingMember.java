package io.jangada.backup.write;

import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The facts about its cluster that the writer of an archive needs. Thread-safe. */
public interface ArchivingMember {
    /**
     * The current facts.
     *
     * @param identity the random number that only the members of this cluster know; 0 while it has none
     * @param incarnations the random numbers of the data folders that the membership has
     */
    record Facts(
            long cluster,
            long identity,
            List<Long> incarnations,
            long term,
            boolean leads,
            boolean hasLeader,
            boolean isAlone) {
        public static Facts of(long cluster, RaftStatus raft, boolean mayLead) {
            Membership members = raft.currentMembership();
            return new Facts(
                    cluster,
                    members.identity(),
                    members.info().values().stream()
                            .map(MemberInfo::incarnation)
                            .filter(each -> each != 0)
                            .toList(),
                    raft.term(),
                    raft.leads() && mayLead,
                    !raft.leader().equals(NodeId.NONE),
                    members.members().size() == 1);
        }

        /** Returns the facts of a follower that does the work of the leader. It leads no term. */
        public Facts asDeputy() {
            return new Facts(cluster, identity, incarnations, 0, true, hasLeader, isAlone);
        }
    }

    Facts facts();

    /** Completes when the store has all changes that are committed now. */
    CompletableFuture<?> readBarrier();

    /** Returns the {@linkplain io.jangada.api.RaftNode#groupTime time of the majority}. */
    CompletableFuture<Instant> groupTime();

    /** Waits until the store has all committed changes. */
    void awaitCurrent() throws IOException;
}
