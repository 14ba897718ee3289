package io.jangada.node.life;

import io.jangada.api.ReadLevel;
import io.jangada.api.internal.Addresses;
import io.jangada.api.internal.SafeText;
import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.apply.Applier;
import io.jangada.node.bootstrap.BootstrapRules;
import io.jangada.node.bootstrap.BootstrapRules.Action;
import io.jangada.node.bootstrap.BootstrapRules.Decision;
import io.jangada.node.bootstrap.Contacts;
import io.jangada.node.bootstrap.Copies;
import io.jangada.node.bootstrap.InstanceLife;
import io.jangada.node.bootstrap.InstanceReport;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.bootstrap.InstanceState;
import io.jangada.node.bootstrap.SplitBrain;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.folder.FolderMarks;
import io.jangada.node.folder.FolderMarks.Mark;
import io.jangada.node.request.GroupOperation;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.Request;
import io.jangada.node.request.RequestFuture;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the addresses whose role is in doubt for their reports, in rounds, and carries out {@link BootstrapRules}. A
 * complete group asks nothing. It also answers other instances, and acts on the reports of {@linkplain Contacts mutual
 * contacts}: a second group, a recovery, or a request for a change. Only for the thread of the loop.
 */
public final class PeerSurvey implements Duty {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final Logger LOG = LoggerFactory.getLogger(PeerSurvey.class);

    /** Within this time, the members of a group with default timeouts notice a lost member and ask its address. */
    private static final long BOOTSTRAP_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** A rival that has not reached this instance by this time after the start counts as a stranger. */
    private static final long RIVAL_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** A custom transport may never end a question. */
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long CLAIM_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final int MAX_TEXT = 4_000;

    /** The parts of a node that the survey uses. */
    public record Parts(
            Standing standing,
            Connections connections,
            FolderMarks marks,
            Inbox<?> inbox,
            Applier<?> applier,
            Clock clock,
            BooleanSupplier hostSeesSuccessor) {}

    private final InstanceSetup setup;
    private final OwnReport report;
    private final InstanceLife life;
    private final Contacts contacts = new Contacts();
    private final Parts parts;
    private final FolderMarks marks;
    private final long startNanos;

    /** The members of each group that has a member at this address. The list of this instance may be outdated. */
    private final Set<String> claimants = new TreeSet<>(Addresses.ORDER);

    /** The end of claims that only a stranger may have made. After a mutual contact, they have none. */
    private long claimedUntilNanos = Long.MIN_VALUE;

    /** The membership under which a node without a list has nothing to ask. */
    private @Nullable MembershipAt complete;

    /** The latest time with a leader. It names the file for a recovery, so that a forgotten one has no effect later. */
    private long ledAtNanos;

    private String createdFile = "";
    private boolean busy;

    /** True if the program has asked the group to store a new address for this node. */
    private boolean announced;

    /** The questions of the open round. They fail at {@link #nextNanos}. */
    private List<CompletableFuture<InstanceReport>> open = List.of();

    private int rounds;
    private long nextNanos;

    public PeerSurvey(OwnReport report, Parts parts) {
        this.setup = report.setup();
        this.report = report;
        this.parts = parts;
        this.marks = parts.marks;
        this.startNanos = parts.clock.nanoTime();
        this.nextNanos = startNanos;
        this.life = parts.standing.life();
        if (marks.has(Mark.REPLACED)) {
            parts.inbox.run(turn -> yieldTo("another member", turn));
        }
        parts.connections.connectTo(setup.settings().moved() ? setup.peers() : Map.of());
    }

    /** Answers the report of another instance with that of this one. Thread-safe. */
    public CompletableFuture<byte[]> answer(byte[] question) {
        return resultOnLoop(turn -> {
            InstanceReport asker = InstanceReport.decode(question);
            InstanceReport own = report.current();
            contacts.record(asker, false, parts.clock().nanoTime());
            askedBy(own, asker);
            if (SplitBrain.yields(asker, own)) {
                asker.joinedAddresses().forEach(address -> probe(address, own));
            } else if (SplitBrain.speaksAgainst(own, asker) || SplitBrain.speaksAgainst(asker, own)) {
                probe(asker.address(), own);
                judge(own, asker, turn);
            } else if (own.settings().listed() && asker.settings().listed()) {
                serve(own, asker, turn);
            }
            return own.encode();
        });
    }

    @Override
    public long run(Turn turn) {
        long nowNanos = turn.nowNanos();
        RaftStatus status = turn.status();
        ledAtNanos = status.leader().isNone() ? ledAtNanos : nowNanos;
        if (!open.isEmpty() && nowNanos - nextNanos >= 0) {
            open.forEach(answer -> answer.completeExceptionally(new TimeoutException("no answer in time")));
            open = List.of();
        }
        if (life.isFinal() || !(asksAll() || hasDoubts(turn))) {
            // A leader must notice silent members.
            return status.leads() && !setup.hosted() ? WITH_TICKS : NEVER;
        } else if (!busy && nowNanos - nextNanos >= 0) {
            InstanceReport own = report.current();
            nextNanos = nowNanos + INTERVAL_NANOS;
            SortedSet<String> doubts = own.settings().listed() ? doubtsOfList(own) : doubtsOfPeers(own, status);
            // An unheard member may have recovered the group, or bootstrapped another one.
            doubts.addAll(asksAll() ? own.addresses() : own.addresses(unheard(turn)::contains));
            ask(own, doubts);
        }
        return busy && open.isEmpty() ? NEVER : nextNanos;
    }

    /**
     * Takes a new address for this node as the confirmation of its move. The next round still looks for an original.
     */
    @Override
    public void handle(Object subject, Turn turn) {
        for (MembershipStep step : ((MembershipChange) subject).steps()) {
            if (step instanceof MembershipStep.Describe describe && !life.may(InstanceState.May.SEND)) {
                InstanceReport own = report.current();
                String address = setup.reader().apply(describe.info().address());
                announced |=
                        step.node().equals(own.id()) && !own.membersAt(address).contains(own.id());
                nextNanos = announced && !busy ? parts.clock.nanoTime() : nextNanos;
            }
        }
    }

    private boolean asksAll() {
        return life.isStarting() || life.isAt(InstanceState.IN_DOUBT) || parts.hostSeesSuccessor.getAsBoolean();
    }

    /** The followers of a host stay idle. If their leader stops, the next one asks. */
    private boolean hasDoubts(Turn turn) {
        RaftStatus status = turn.status();
        return status.membership().equals(complete)
                ? !unheard(turn).isEmpty()
                : !setup.hosted() || status.leads() || setup.settings().moved();
    }

    /** Returns the silent members of this leader. On a host, the shared heartbeats show their state. */
    private List<NodeId> unheard(Turn turn) {
        return setup.hosted() || !turn.status().leads()
                ? List.of()
                : turn.raft().progress(turn.nowNanos()).stream()
                        .filter(peer -> peer.unheardForNanos() > turn.timing().electionTimeoutMinNanos())
                        .map(PeerProgress::node)
                        .toList();
    }

    boolean hasItsRole() {
        return !setup.settings().listed() || votes(report.current());
    }

    /** The change that gives a new member its vote must be complete, or the group would need the previous member. */
    private boolean votes(InstanceReport own) {
        boolean settled = own.lineage().latest().index() <= own.commitIndex()
                && !own.members().isJoint();
        return (life.hasVoted() || (settled && !own.recoveryCode().equals(setup.recovery())))
                && !own.leader().isNone()
                && !own.settings().leaves()
                && own.members().voters().contains(own.id())
                && !own.isDisplaced();
    }

    private SortedSet<String> doubtsOfList(InstanceReport own) {
        SortedSet<String> doubts = own.outsiders();
        if (parts.clock.nanoTime() > claimedUntilNanos) {
            claimants.clear();
        }
        if (!life.isAttached()
                || !votes(own)
                || !BootstrapRules.stepsFor(own, own).isEmpty()) {
            doubts.addAll(own.addresses());
            doubts.addAll(claimants);
            if (own.lineage().isEmpty()) {
                doubts.addAll(own.settings().removed());
            }
            doubts.add(own.address());
        } else {
            claimedUntilNanos = Long.MIN_VALUE;
            marks.set(Mark.LEFT, false);
        }
        return doubts;
    }

    private SortedSet<String> doubtsOfPeers(InstanceReport own, RaftStatus status) {
        SortedSet<String> doubts =
                own.addresses(node -> !setup.hosted() || own.members().isVoter(node));
        doubts.removeAll(own.joinedAddresses());
        doubts.addAll(own.outsiders());
        if (own.settings().moved()
                && own.members().isMember(own.id())
                && !own.membersAt(own.address()).contains(own.id())) {
            MemberInfo info =
                    new MemberInfo(own.address(), own.members().infoOf(own.id()).priority(), 0);
            change(List.of(new MembershipStep.Describe(own.id(), info)), own);
        } else if (doubts.isEmpty()) {
            complete = status.membership();
        }
        return life.isStarting() || (!own.leader().isNone() && own.lineage().hasEvidence())
                ? doubts
                : Addresses.setOf(Set.of());
    }

    private void ask(InstanceReport own, SortedSet<String> addresses) {
        report.request(InstanceReport.NO_REQUEST);
        busy = !addresses.isEmpty() || life.isStarting();
        if (busy) {
            SortedMap<String, CompletableFuture<InstanceReport>> answers = new TreeMap<>(Addresses.ORDER);
            addresses.forEach(address -> answers.put(address, exchange(address, own)));
            open = List.copyOf(answers.values());
            nextNanos = parts.clock.nanoTime() + ROUND_NANOS;
            afterwards(
                    CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new)),
                    turn -> endRound(answers, turn));
        }
    }

    private void afterwards(CompletableFuture<?> future, Consumer<Turn> work) {
        future.whenComplete((result, failure) -> onLoop(work));
    }

    /** Runs work on the loop. A change of the state takes effect before the next message or request. Thread-safe. */
    private void onLoop(Consumer<Turn> work) {
        parts.inbox.run(turn -> {
            work.accept(turn);
            parts.standing.update(turn.nowNanos());
        });
    }

    private void endRound(SortedMap<String, CompletableFuture<InstanceReport>> asked, Turn turn) {
        InstanceReport own = report.current();
        BootstrapRules rules = new BootstrapRules(own);
        Map<String, InstanceReport> answers = new TreeMap<>();
        asked.forEach((address, answer) -> {
            try {
                InstanceReport other = answer.join();
                answers.put(address, other);
                rules.answered(address, other);
                recordClaim(own, other);
                if (own.lineage().isEmpty()) {
                    report.spellAsIn(other);
                }
            } catch (CompletionException e) {
                rules.failed(address, String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage()));
            }
        });
        busy = false;
        open = List.of();
        long nowNanos = parts.clock.nanoTime();
        // Settings often name a former member, so a node without a list asks less and less often.
        rounds = own.settings().listed() || life.isStarting() ? 0 : Math.min(rounds + 1, setup.hosted() ? 7 : 3);
        nextNanos = nowNanos + (INTERVAL_NANOS << rounds);
        String copy = life.hasVoted() ? null : Copies.findOriginal(own, answers);
        if (copy != null) {
            life.originalAnswered(SafeText.escape(copy, MAX_TEXT));
        }
        boolean awaitsRival = life.isStarting()
                && nowNanos - startNanos < RIVAL_NANOS
                && answers.values().stream().anyMatch(other -> SplitBrain.speaksAgainst(own, other));
        if (life.isFinal() || awaitsRival) {
            return;
        } else if (!own.settings().listed()
                && !life.may(InstanceState.May.SEND)
                && !announced
                && Copies.lacksConfirmation(own, answers.values(), life.isAt(InstanceState.IN_DOUBT))) {
            life.doubted(BootstrapRules.confirmationOfMove(own, own)
                    + ", or change its address in the group (MembershipStep.Describe)");
        } else if (!own.settings().listed() || life.isAt(InstanceState.CHECKING)) {
            life.confirmed();
        }
        // Only a round that has asked all addresses is a basis for decisions.
        if (own.settings().listed()
                && asked.containsKey(own.address())
                && asked.keySet().containsAll(claimants)) {
            act(own, rules, decide(own, rules), turn);
        }
    }

    /** A group that only had a member at this address in the past does not name the rest of this list. */
    private void askedBy(InstanceReport own, InstanceReport asker) {
        if (own.settings().named().stream()
                .allMatch(address -> asker.addresses().contains(address)
                        || asker.settings().named().contains(address))) {
            recordClaim(own, asker);
        }
    }

    private void recordClaim(InstanceReport own, InstanceReport other) {
        if (own.settings().listed()
                && !life.isAttached()
                && !other.lineage().isEmpty()
                && other.settings().cluster() == own.settings().cluster()
                && !other.membersAt(own.address()).isEmpty()) {
            claimants.addAll(other.addresses());
            claimants.add(other.address());
            claimedUntilNanos = Math.max(
                    claimedUntilNanos,
                    contacts.isMutual(other) ? Long.MAX_VALUE : parts.clock.nanoTime() + CLAIM_NANOS);
        }
    }

    private Decision decide(InstanceReport own, BootstrapRules rules) {
        if (own.settings().leaves()) {
            marks.set(Mark.LEFT, !own.lineage().isEmpty());
        } else if (marks.has(Mark.LEFT)) {
            rules.hasLeft();
        }
        String file = "RECOVER-" + Integer.toHexString(Long.hashCode(own.run() + ledAtNanos));
        rules.hasCredential(parts.connections.peersProveCredential());
        rules.recoversWith(marks.describe(file));
        Decision decision = rules.decide(life.hasVoted() ? "" : setup.recovery());
        if (decision.action() != Action.WAIT_FOR_QUORUM) {
            return decision;
        }
        marks.ifExists(file, () -> createdFile = file);
        return file.equals(createdFile) ? rules.decide(own.recoveryCode()) : decision;
    }

    private void act(InstanceReport own, BootstrapRules rules, Decision decision, Turn turn) {
        Action action = decision.action();
        String reason = SafeText.escape(decision.waitingFor(), MAX_TEXT);
        if (own.settings().moved()) {
            parts.connections.connectTo(rules.memberAddresses());
        } else if (action == Action.WAIT_SILENTLY || (own.isDisplaced() && action != Action.RECOVER)) {
            life.doubted(reason);
            return;
        }
        life.confirmed();
        life.explained(reason);
        if (action == Action.NOTHING) {
            life.left();
        } else if (action == Action.REQUEST_CHANGE
                && life.hasVoted()
                && !decision.basis().members().isVoter(own.id())) {
            life.detached();
            life.explained("its stop, because the group has removed it. To add it again, restart it");
        } else if (action == Action.REQUEST_CHANGE && own.leads()) {
            change(BootstrapRules.stepsFor(own, own), own);
        } else if (action == Action.REQUEST_CHANGE) {
            report.request(decision.basis().lineage().latest());
        } else if (action == Action.RECOVER && !turn.status().damage().isNone()) {
            stop(
                    turn,
                    "Cannot recover the group from " + own.address()
                            + ": its log is damaged. Use NodeFolder.keepOnly, or a backup");
        } else if (action == Action.RECOVER && life.may(InstanceState.May.VOTE)) {
            LOG.warn("{} continues as the only member, because an operator has chosen it", own.address());
            turn.step(new Event.Bootstrap(rules.firstMembers(), null));
        } else if (action == Action.BOOTSTRAP && parts.clock.nanoTime() - startNanos >= BOOTSTRAP_DELAY_NANOS) {
            LOG.info(
                    "bootstrapping a group, because none of {} has data",
                    own.settings().named());
            bootstrap(rules.firstMembers(), turn);
        }
    }

    private void bootstrap(Membership members, Turn turn) {
        var seeder = setup.seeder();
        if (seeder == null) {
            turn.step(new Event.Bootstrap(members, null));
            return;
        }
        LOG.info("loading the initial state");
        busy = true;
        CompletableFuture<SnapshotMeta> stored = seeder.apply(members, this::onApplier);
        afterwards(stored, later -> {
            busy = false;
            Throwable failure = stored.handle((state, why) -> why).join();
            if (failure != null) {
                turn.fail("it cannot load its initial state. Correct the backup, and restart all instances", failure);
            } else if (turn.status().lastIndex() > 0) {
                stop(
                        turn,
                        "Cannot load the initial state: another instance has bootstrapped a group meanwhile. Erase"
                                + " this data folder, and restart the instance");
            } else {
                turn.step(new Event.Bootstrap(members, stored.join()));
            }
        });
    }

    private void onApplier(Runnable work) {
        Supplier<Boolean> query = () -> {
            work.run();
            return true;
        };
        long deadlineNanos = parts.clock.nanoTime() + TimeUnit.DAYS.toNanos(1);
        parts.applier.read(new Request.Read<>(ReadLevel.LOCAL, query, deadlineNanos), null);
    }

    /** Requests a change. A later round shows its result, and repeats it if necessary. */
    private void change(List<MembershipStep> steps, InstanceReport own) {
        if (!steps.isEmpty()) {
            MembershipChange change =
                    new MembershipChange(steps, own.lineage().latest().index(), false);
            parts.inbox.offer(
                    new GroupOperation.Change(change, parts.clock.nanoTime() + INTERVAL_NANOS, new RequestFuture<>()));
        }
    }

    private static void stop(Turn turn, String reason) {
        String text = SafeText.escape(reason, MAX_TEXT);
        turn.fail(text, new IllegalStateException(text));
    }

    /** The future completes on any thread, after the loop has judged the answer. */
    private CompletableFuture<InstanceReport> exchange(String address, InstanceReport own) {
        return parts.connections()
                .ask(address, own.encode())
                .thenApply(InstanceReport::decode)
                .thenCompose(other -> resultOnLoop(turn -> {
                    if (other.isAt(address)) {
                        contacts.record(other, true, turn.nowNanos());
                        judge(report.current(), other, turn);
                    }
                    return other;
                }));
    }

    private <T> CompletableFuture<T> resultOnLoop(Function<Turn, T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        onLoop(turn -> result.completeAsync(() -> work.apply(turn), Runnable::run));
        return result;
    }

    private void probe(String address, InstanceReport own) {
        if (contacts.mayProbe(address, parts.clock().nanoTime())) {
            CompletableFuture<?> _ = exchange(address, own);
        }
    }

    private void judge(InstanceReport own, InstanceReport other, Turn turn) {
        if (SplitBrain.yields(own, other)) {
            if (contacts.isMutual(other) || (contacts.hasLostItsName(own) && !own.isAt(other.address()))) {
                yieldTo(other.address(), turn);
            } else {
                probe(own.address(), own);
            }
        } else if (contacts.isMutual(other) && mayServe(own)) {
            String split = SplitBrain.reasonToStop(own, other);
            if (split != null) {
                stop(turn, split);
            }
        }
    }

    /** The core keeps a node that has only an initial state apart from its members, and names that cause. */
    private boolean mayServe(InstanceReport own) {
        return !own.leader().isNone()
                || (life.isStarting()
                        && (own.lineage().latest().index() > 0
                                || !own.outsiders().isEmpty()));
    }

    private void yieldTo(String successor, Turn turn) {
        life.successorAnswered();
        marks.set(Mark.REPLACED, true);
        marks.afterwards(() -> stop(
                turn,
                "Cannot run "
                        + setup.settings().address() + ": an operator has recovered the group"
                        + " without it, and " + successor
                        + " continues. Nothing was deleted, and this data folder can have"
                        + " commands that the recovery has lost. Move it away, and "
                        + (setup.settings().listed() ? "start the instance again" : "add a new member")
                        + ". To undo the recovery instead, stop that group and delete "
                        + marks.describe(Mark.REPLACED)));
    }

    private void serve(InstanceReport own, InstanceReport asker, Turn turn) {
        // A late request, or one for another group, names another membership.
        boolean requests = own.leads()
                && asker.request().equals(own.lineage().latest())
                && (own.members().isMember(asker.id())
                        || BootstrapRules.admits(own, asker)
                        || parts.connections.peersProveCredential());
        // An instance that has taken over the name of the leader cannot reach it.
        boolean hidesLeader = !own.leads()
                && asker.lineage().isEmpty()
                && asker.settings().cluster() == own.settings().cluster()
                && own.membersAt(asker.address()).contains(own.leader());
        if ((requests || hidesLeader) && !own.members().isMember(asker.id()) && !contacts.isMutual(asker)) {
            probe(asker.address(), own);
        } else if (requests) {
            List<NodeId> unheard = unheard(turn);
            change(BootstrapRules.stepsFor(asker, own, node -> !unheard.contains(node)), own);
        } else if (hidesLeader) {
            long nanos = INTERVAL_NANOS;
            parts.inbox()
                    .offer(new GroupOperation.Transfer(
                            own.id(), true, nanos, parts.clock().nanoTime() + nanos, new RequestFuture<>()));
        }
    }
}
