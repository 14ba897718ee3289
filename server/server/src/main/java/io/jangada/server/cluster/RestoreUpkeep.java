package io.jangada.server.cluster;

import io.jangada.api.internal.ReleaseGate;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.RestoreState;
import io.jangada.server.cluster.Writes.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;

/**
 * The job of the leader for the {@link RestoreState}: records the voters and the longest lease for a later restore, and
 * ends the wait for the holders of lost leases.
 */
public final class RestoreUpkeep {
    private final LocalMember member;
    private final ScheduledExecutorService timer;
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);
    private CompletableFuture<Boolean> survey = CompletableFuture.completedFuture(false);

    public RestoreUpkeep(LocalMember member, ScheduledExecutorService timer) {
        this.member = member;
        this.timer = timer;
    }

    /** Proposes the next change, unless one is in progress. */
    public void check() {
        if (!pending.isDone() || !member.node().status().raft().leads()) {
            return;
        }
        RestoreState state = member.store().restoreState();
        long leaseSeconds = member.store().leases().longestHeldSeconds();
        String members = voters(state);
        if (member.store().leases().remainingWaitSeconds() == 0) {
            pending = propose(new RecoveryRequest.EndWait(state.epochIndex()));
        } else if (leaseSeconds > state.leaseSeconds() || !members.equals(state.members())) {
            pending = propose(new RecoveryRequest.Prepare(leaseSeconds, members));
        } else if (leaseSeconds < state.leaseSeconds() && state.waitSeconds() == 0 && allAreUpgraded()) {
            pending = propose(new RecoveryRequest.SetLongestLease(leaseSeconds));
        }
    }

    /** Returns the result of the latest survey, and starts another one after a negative result. */
    private boolean allAreUpgraded() {
        boolean upgraded = survey.getNow(false);
        if (!upgraded && survey.isDone() && member.node() instanceof ReleaseGate gate) {
            survey = gate.allMembersUpgraded().exceptionally(_ -> false);
        }
        return upgraded;
    }

    /** Returns the voters that have started. A cluster that has always had one member needs no list. */
    private String voters(RestoreState state) {
        List<Member> voters = member.clusterView().members().stream()
                .filter(each -> !each.learner() && !each.name().isEmpty())
                .sorted(Comparator.comparing(Member::name))
                .toList();
        return voters.size() < 2 && state.members().isEmpty()
                ? ""
                : voters.stream()
                        .flatMap(each -> each.peerUrls().stream().map(url -> each.name() + "=" + url))
                        .collect(Collectors.joining(","));
    }

    private CompletableFuture<?> propose(RecoveryRequest request) {
        return member.writes().submit(request, Kind.URGENT, timer);
    }
}
