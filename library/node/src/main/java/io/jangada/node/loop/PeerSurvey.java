package io.jangada.node.loop;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.SafeText;
import io.jangada.api.spi.Clock;
import io.jangada.core.Raft;
import io.jangada.core.RaftStatus;
import io.jangada.core.membership.Lineage;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.Event;
import io.jangada.node.NodeConfig;
import io.jangada.node.bootstrap.BootstrapRules;
import io.jangada.node.bootstrap.BootstrapRules.Action;
import io.jangada.node.bootstrap.BootstrapRules.Decision;
import io.jangada.node.bootstrap.InstanceReport;
import io.jangada.node.bootstrap.SplitBrain;
import io.jangada.node.bootstrap.SurveySetup;
import io.jangada.node.request.GroupOperation;
import io.jangada.node.request.Inbox;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the addresses whose role is in doubt for their reports, and carries out {@link BootstrapRules} and
 * {@link SplitBrain}. A complete group asks nothing. A part of the {@link NodeLoop}; only its thread uses this, except
 * for {@link #answer}.
 */
public final class PeerSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSurvey.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Within this time, the members of a group with default timeouts notice a lost member and ask its address. */
    private static final long BOOTSTRAP_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final int MAX_TEXT = 4_000;

    private final @Nullable SurveySetup setup;
    private final NodeConfig config;
    private final Raft raft;
    private final NodeLoop<?> loop;
    private final Inbox<?> inbox;
    private final EffectExecutor<?> executor;
    private final Clock clock;
    private final long startNanos;

    /** The members of each group that has a member at this address. The list of this instance may be outdated. */
    private final Set<String> claimants = new TreeSet<>();

    private @Nullable String waitingFor;
    private MembershipAt request = InstanceReport.NO_REQUEST;

    /** The membership under which a node without a list has nothing to ask. */
    private @Nullable MembershipAt complete;

    private boolean busy;
    private boolean delaysElection;
    private boolean hasVoted;
    private int rounds;
    private long nextNanos;
    private long loggedAtNanos;

    PeerSurvey(
            @Nullable SurveySetup setup,
            NodeConfig config,
            Raft raft,
            NodeLoop<?> loop,
            Inbox<?> inbox,
            EffectExecutor<?> executor,
            Clock clock) {
        this.setup = setup;
        this.config = config;
        this.raft = raft;
        this.loop = loop;
        this.inbox = inbox;
        this.executor = executor;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.nextNanos = startNanos;
        if (setup != null) {
            InstanceReport own = report(setup);
            waitingFor =
                    own.settings().listed() ? "the answers of " + own.settings().named() : null;
            delaysElection = !own.lineage().isEmpty() && !outsiders(own).isEmpty();
            executor.connectTo(own.settings().moved() ? setup.peers() : Map.of());
        }
    }

    @Nullable
    String waitingFor() {
        return waitingFor;
    }

    /** Returns whether the first round is open, and asks addresses that may have bootstrapped another group. */
    boolean delaysElection() {
        return delaysElection;
    }

    private InstanceReport report(SurveySetup with) {
        RaftStatus status = raft.status();
        // A log that damage has emptied is not new.
        long lastIndex = Math.max(status.lastIndex(), status.damage().isNone() ? 0 : 1);
        Lineage log = Lineage.of(raft::membershipAt, status.snapshotIndex(), status.commitIndex(), lastIndex);
        Membership members = InstanceReport.withAddresses(
                log.members(), (node, text) -> with.reader().apply(text));
        return new InstanceReport(
                with.settings(),
                status.self(),
                config.raft().options().incarnation(),
                new Lineage(log.stage(), new MembershipAt(log.latest().index(), members)),
                status.leader(),
                status.term(),
                status.commitIndex(),
                lastIndex,
                request);
    }

    private static SortedSet<String> outsiders(InstanceReport own) {
        SortedSet<String> outside = new TreeSet<>(own.settings().named());
        outside.removeAll(own.addresses());
        outside.remove(own.address());
        return outside;
    }

    /** Starts a round if one is due. Returns the time of the next call. */
    long check(long nowNanos) {
        RaftStatus status = loop.raftStatus();
        if (setup == null || status.membership().equals(complete) || leavesItToTheLeader(setup, status)) {
            return Long.MAX_VALUE;
        } else if (waitingFor != null && !status.leader().isNone() && votes(report(setup))) {
            hasVoted = true;
            claimants.clear();
            waitFor(null);
        }
        if (!busy && nowNanos - nextNanos >= 0) {
            InstanceReport own = report(setup);
            nextNanos = nowNanos + INTERVAL_NANOS;
            ask(setup, own, own.settings().listed() ? doubtsOfList(own, nowNanos) : doubtsOfPeers(setup, own));
        }
        return busy ? Long.MAX_VALUE : nextNanos;
    }

    /** The followers of a host stay idle. If their leader stops, the next one asks. */
    private boolean leavesItToTheLeader(SurveySetup with, RaftStatus status) {
        return with.hosted()
                && !status.leads()
                && !delaysElection
                && !with.settings().moved();
    }

    /** The change that gives a new member its vote must be complete, or the group would need the previous member. */
    private boolean votes(InstanceReport own) {
        boolean settled = own.lineage().latest().index() <= own.commitIndex()
                && !own.members().isJoint();
        return (hasVoted
                        || (settled
                                && !own.recoveryCode()
                                        .equals(requireNonNull(setup).recovery())))
                && !own.leader().isNone()
                && !own.settings().leaves()
                && own.members().voters().contains(own.id())
                && own.membersAt(own.address()).contains(own.id());
    }

    private SortedSet<String> doubtsOfList(InstanceReport own, long nowNanos) {
        SortedSet<String> doubts = outsiders(own);
        if (!votes(own) || !BootstrapRules.stepsFor(own, own).isEmpty()) {
            doubts.addAll(own.addresses());
            doubts.addAll(claimants);
            if (own.lineage().isEmpty()) {
                doubts.addAll(own.settings().removed());
            }
            doubts.add(own.address());
        }
        for (PeerProgress peer : raft.progress(nowNanos)) {
            if (peer.unheardForNanos() > config.raft().timing().electionTimeoutMinNanos()) {
                doubts.addAll(own.addresses(peer.node()::equals));
            }
        }
        return doubts;
    }

    private SortedSet<String> doubtsOfPeers(SurveySetup with, InstanceReport own) {
        SortedSet<String> doubts =
                own.addresses(node -> !with.hosted() || own.members().isVoter(node));
        doubts.removeAll(own.joinedAddresses());
        doubts.addAll(outsiders(own));
        if (own.settings().moved()
                && own.members().isMember(own.id())
                && !own.membersAt(own.address()).contains(own.id())) {
            MemberInfo info =
                    new MemberInfo(own.address(), own.members().infoOf(own.id()).priority(), 0);
            change(List.of(new MembershipStep.Describe(own.id(), info)), own);
        } else if (doubts.isEmpty()) {
            complete = loop.raftStatus().membership();
        }
        return delaysElection || (!own.leader().isNone() && own.lineage().hasEvidence()) ? doubts : new TreeSet<>();
    }

    private void ask(SurveySetup with, InstanceReport own, SortedSet<String> addresses) {
        request = InstanceReport.NO_REQUEST;
        busy = !addresses.isEmpty();
        delaysElection &= busy;
        if (busy) {
            byte[] question = own.encode();
            SortedMap<String, CompletableFuture<InstanceReport>> answers = new TreeMap<>();
            addresses.forEach(address -> answers.put(
                    address,
                    with.transport().ask(config.group(), address, question).thenApply(InstanceReport::decode)));
            afterwards(
                    CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new)),
                    () -> endRound(with, answers));
        }
    }

    private void afterwards(CompletableFuture<?> future, Runnable work) {
        future.whenComplete((result, failure) -> inbox.report(new Inbox.Task(work)));
    }

    private void endRound(SurveySetup with, SortedMap<String, CompletableFuture<InstanceReport>> answers) {
        InstanceReport own = report(with);
        BootstrapRules rules = new BootstrapRules(own);
        answers.forEach((address, answer) -> {
            try {
                InstanceReport other = answer.join();
                rules.answered(address, other);
                recordClaim(own, other);
                String split = delaysElection || !own.leader().isNone() ? SplitBrain.reasonToStop(own, other) : null;
                if (split != null) {
                    stop(split);
                }
            } catch (CompletionException e) {
                rules.failed(address, String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage()));
            }
        });
        busy = false;
        delaysElection = false;
        // Settings often name a former member, so a node without a list asks less and less often.
        rounds = own.settings().listed() ? 0 : Math.min(rounds + 1, with.hosted() ? 7 : 3);
        nextNanos = clock.nanoTime() + (INTERVAL_NANOS << rounds);
        // Only a round that has asked all addresses is a basis for decisions.
        if (own.settings().listed()
                && answers.containsKey(own.address())
                && answers.keySet().containsAll(claimants)
                && loop.failure() == null) {
            act(with, own, rules);
        }
    }

    private void recordClaim(InstanceReport own, InstanceReport other) {
        if (waitingFor != null
                && !other.lineage().isEmpty()
                && other.settings().cluster() == own.settings().cluster()
                && !other.membersAt(own.address()).isEmpty()) {
            claimants.addAll(other.addresses());
            claimants.add(other.address());
        }
    }

    private void act(SurveySetup with, InstanceReport own, BootstrapRules rules) {
        if (own.settings().moved()) {
            executor.connectTo(rules.memberAddresses());
        }
        Decision decision = rules.decide(hasVoted ? "" : with.recovery());
        Action action = decision.action();
        String reason = action == Action.NOTHING || (hasVoted && votes(own)) ? null : decision.waitingFor();
        if (action == Action.REQUEST_CHANGE
                && hasVoted
                && !decision.basis().members().isVoter(own.id())) {
            reason = "its stop, because the group has removed it. To add it again, restart it";
        } else if (action == Action.REQUEST_CHANGE && own.leads()) {
            change(BootstrapRules.stepsFor(own, own), own);
        } else if (action == Action.REQUEST_CHANGE) {
            request = decision.basis().lineage().latest();
        } else if (action == Action.RECOVER && !loop.raftStatus().damage().isNone()) {
            stop("Cannot recover the group from " + own.address()
                    + ": its log is damaged. Use NodeFolder.keepOnly, or a backup");
        } else if (action == Action.RECOVER) {
            LOG.warn("{} continues as the only member, because its settings have its recovery code", own.address());
            loop.step(new Event.Bootstrap(rules.firstMembers(), null));
        } else if (action == Action.BOOTSTRAP && clock.nanoTime() - startNanos >= BOOTSTRAP_DELAY_NANOS) {
            LOG.info(
                    "bootstrapping a group, because none of {} has data",
                    own.settings().named());
            bootstrap(with, rules.firstMembers());
        }
        waitFor(reason == null ? null : SafeText.escape(reason, MAX_TEXT));
    }

    private void bootstrap(SurveySetup with, Membership members) {
        var seeder = with.seeder();
        if (seeder == null) {
            loop.step(new Event.Bootstrap(members, null));
            return;
        }
        LOG.info("loading the initial state. If the state machine rejects it, erase the new data folders");
        busy = true;
        CompletableFuture<SnapshotMeta> stored = seeder.apply(members);
        afterwards(stored, () -> {
            busy = false;
            Throwable failure = stored.handle((state, why) -> why).join();
            if (failure != null) {
                loop.fail("it cannot load its initial state. Correct the backup, and restart all instances", failure);
            } else if (loop.raftStatus().lastIndex() > 0) {
                stop("Cannot load the initial state: another instance has bootstrapped a group meanwhile. Erase"
                        + " this data folder, and restart the instance");
            } else {
                loop.step(new Event.Bootstrap(members, stored.join()));
            }
        });
    }

    /** Requests a change. A later round shows its result, and repeats it if necessary. */
    private void change(List<MembershipStep> steps, InstanceReport own) {
        if (!steps.isEmpty()) {
            MembershipChange change =
                    new MembershipChange(steps, own.lineage().latest().index(), false);
            inbox.offer(new GroupOperation.Change(change, clock.nanoTime() + INTERVAL_NANOS));
        }
    }

    private void stop(String reason) {
        String text = SafeText.escape(reason, MAX_TEXT);
        loop.fail(text, new IllegalStateException(text));
    }

    private void waitFor(@Nullable String reason) {
        boolean changed = !Objects.equals(reason, waitingFor);
        waitingFor = reason;
        if (changed) {
            loop.publishStatus();
        }
        if (reason != null && (changed || clock.nanoTime() - loggedAtNanos >= REMINDER_NANOS)) {
            loggedAtNanos = clock.nanoTime();
            LOG.info("node {} waits for {}", config.raft().self(), reason);
        }
    }

    /** Answers the report of another instance with that of this one. Thread-safe. */
    CompletableFuture<byte[]> answer(byte[] question) {
        SurveySetup with = setup;
        if (with == null || loop.failure() != null) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("its node has failed, or answers no questions"));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    InstanceReport asker = InstanceReport.decode(question);
                    InstanceReport own = report(with);
                    // A group that only had a member at this address in the past does not name the rest of this list.
                    if (own.settings().named().stream()
                            .allMatch(address -> asker.addresses().contains(address)
                                    || asker.settings().named().contains(address))) {
                        recordClaim(own, asker);
                    }
                    // A late request, or one for another group, names another membership.
                    if (own.settings().listed()
                            && own.leads()
                            && asker.request().equals(own.lineage().latest())) {
                        change(BootstrapRules.stepsFor(asker, own), own);
                    }
                    return own.encode();
                },
                work -> inbox.report(new Inbox.Task(work)));
    }
}
