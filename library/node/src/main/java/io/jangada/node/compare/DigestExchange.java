package io.jangada.node.compare;

import io.jangada.api.StateComparison;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.StateNotice.Kind;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.node.duty.Turn;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Exchanges the digests of the latest mark with all members. Only for the thread of the loop. */
final class DigestExchange {
    /** A member may need this many election timeouts longer than this node, and ten times its cost. */
    private static final int SLOW_TIMEOUTS = 300;

    private record Answer(StateNotice notice, long atNanos) {}

    /** The latest answer of each member. It can arrive before this node has applied its mark. */
    private final Map<NodeId, Answer> answers = new HashMap<>();

    /** The digests at the current mark. They stay if a member answers for another mark. */
    private final Map<NodeId, Long> digests = new HashMap<>();

    /** As the previous two, for the session tables. */
    private final Map<NodeId, Notice.TableDigest> tableAnswers = new HashMap<>(0);

    private final Map<NodeId, Long> tables = new HashMap<>(0);
    private final Set<NodeId> copies = new HashSet<>();
    private final LocalDigests local;
    private final OwnVerdict verdict;
    private @Nullable AppliedMark mark;
    private Kind announced = Kind.COMPUTING;
    private boolean open;
    private long startNanos;
    private long queryAtNanos;
    private long endNanos;

    DigestExchange(LocalDigests local, OwnVerdict verdict) {
        this.verdict = verdict;
        this.local = local;
    }

    /** Returns whether this node or a member that answers still lacks its digest. */
    boolean isOpen() {
        return open;
    }

    void receive(StateNotice notice, Turn turn) {
        if (notice.kind() != Kind.DIGEST_QUERY) {
            Answer known = answerOf(notice.from(), notice.id());
            if (known == null || known.notice.kind() == Kind.COMPUTING || notice.kind() == Kind.DIGEST) {
                answers.put(notice.from(), new Answer(notice, turn.nowNanos()));
            }
        } else if (mark != null && mark.id() == notice.id()) {
            answer(notice.from(), mark, turn);
        }
    }

    void receive(NodeId from, Notice.TableDigest table) {
        tableAnswers.put(from, table);
    }

    private @Nullable Answer answerOf(NodeId member, long id) {
        Answer answer = answers.get(member);
        return answer != null && answer.notice.id() == id ? answer : null;
    }

    private void answer(NodeId to, AppliedMark own, Turn turn) {
        Kind kind = announced == Kind.DIGEST && verdict.isCopy() ? Kind.DIGEST_OF_COPY : announced;
        Long table = own.tableDigest();
        if (table != null && announced == Kind.DIGEST) {
            turn.send(to, new Notice.TableDigest(own.id(), table));
        }
        StatePeers.send(turn, to, kind, own.id(), local.format(), announced == Kind.DIGEST ? own.digest() : 0);
    }

    /** Discards the digest of a replica that has left the group. */
    void forget(NodeId member) {
        answers.remove(member);
        digests.remove(member);
        tableAnswers.remove(member);
        tables.remove(member);
    }

    /** Returns whether the applier has reached a mark that {@link #advance} has not seen. */
    boolean hasNewMark() {
        return local.latest() != mark;
    }

    /** Sends the due notices. Returns the comparison so far, or null while this node lacks its own result. */
    @Nullable
    StateComparison advance(Turn turn) {
        if (hasNewMark()) {
            mark = local.latest();
            digests.clear();
            tables.clear();
            copies.clear();
            announced = Kind.COMPUTING;
            open = true;
            startNanos = turn.nowNanos();
            queryAtNanos = turn.retryAtNanos();
        }
        AppliedMark own = mark;
        if (own == null) {
            return null;
        }
        if (announced != own.progress()) {
            announced = own.progress();
            endNanos = turn.nowNanos() + SLOW_TIMEOUTS * turn.electionNanos() + 10 * own.costNanos();
            StatePeers.peers(turn).forEach(peer -> answer(peer, own, turn));
        }
        List<NodeId> awaited = StatePeers.peers(turn).stream()
                .filter(peer -> isAwaited(peer, own, turn))
                .toList();
        open &= announced == Kind.COMPUTING || (!awaited.isEmpty() && turn.nowNanos() - endNanos < 0);
        if (open && turn.nowNanos() - queryAtNanos >= 0) {
            queryAtNanos = turn.retryAtNanos();
            awaited.forEach(peer -> StatePeers.send(turn, peer, Kind.DIGEST_QUERY, own.id(), 0, 0));
        }
        return compare(own, turn);
    }

    private boolean isAwaited(NodeId peer, AppliedMark own, Turn turn) {
        Answer answer = answerOf(peer, own.id());
        if (answer == null) {
            return turn.nowNanos() - startNanos < turn.patienceNanos() && !StatePeers.isAbsent(turn, peer);
        }
        return answer.notice.kind() == Kind.COMPUTING && turn.nowNanos() - answer.atNanos < turn.patienceNanos();
    }

    private @Nullable StateComparison compare(AppliedMark own, Turn turn) {
        for (NodeId peer : StatePeers.peers(turn)) {
            Answer answer = answerOf(peer, own.id());
            Kind kind = answer == null ? Kind.UNKNOWN : answer.notice.kind();
            if (answer != null
                    && (kind == Kind.DIGEST || kind == Kind.DIGEST_OF_COPY)
                    && answer.notice.format() == local.format()) {
                add(peer, answer.notice.value(), kind == Kind.DIGEST_OF_COPY);
            }
            Notice.TableDigest table = tableAnswers.get(peer);
            if (table != null && table.markId() == own.id()) {
                tables.put(peer, table.digest());
            }
        }
        Long ownTable = own.tableDigest();
        if (ownTable != null) {
            tables.put(turn.self(), ownTable);
        }
        if (announced == Kind.DIGEST) {
            add(turn.self(), own.digest(), verdict.isCopy());
        }
        return announced == Kind.COMPUTING
                ? null
                : Divergence.judge(own.index(), turn.self(), turn.members(), comparable(), copies);
    }

    /** Returns the digests, which include the session tables if each member has sent one. A notice can be lost. */
    private Map<NodeId, Long> comparable() {
        Map<NodeId, Long> all = new HashMap<>(digests);
        if (tables.keySet().containsAll(digests.keySet())) {
            all.replaceAll((member, digest) -> digest + tables.getOrDefault(member, 0L));
        }
        return all;
    }

    private void add(NodeId member, long digest, boolean isCopy) {
        digests.put(member, digest);
        copies.remove(member);
        if (isCopy) {
            copies.add(member);
        }
    }

    long markIndex() {
        return mark == null ? 0 : mark.index();
    }

    /** Returns whether a majority, with its copies, has another digest than this node. */
    boolean isOutnumbered(Turn turn) {
        Map<NodeId, Long> all = comparable();
        Long agreed = Divergence.agreed(turn.members(), all);
        return agreed != null && !agreed.equals(all.getOrDefault(turn.self(), agreed));
    }

    /** Returns the members that could have answered for the current mark, but have not. */
    List<NodeId> silent(Turn turn) {
        long id = mark == null ? 0 : mark.id();
        return StatePeers.peers(turn).stream()
                .filter(peer -> answerOf(peer, id) == null && !digests.containsKey(peer))
                .toList();
    }

    /** Explains a result in which this node has only its own digest, or none. */
    String whyAlone(Turn turn) {
        if (announced != Kind.DIGEST) {
            return "its own digest has failed. Correct stateForDigest";
        }
        boolean otherFormat = answers.values().stream()
                .anyMatch(answer -> answer.notice.kind() != Kind.NO_DIGEST && answer.notice.format() != local.format());
        return otherFormat
                ? "the other members have another digestFormat(), whose default is stateMachineVersion(). Return a"
                        + " constant while the bytes of the digest stay the same"
                : StatePeers.peers(turn) + " have sent no digest in time. Check that they run and supply digests";
    }

    /** Returns whether this node cannot read its state for a digest, although another member can. */
    boolean failsAlone() {
        return announced == Kind.NO_DIGEST
                && answers.values().stream()
                        .anyMatch(answer ->
                                answer.notice.kind() == Kind.DIGEST || answer.notice.kind() == Kind.DIGEST_OF_COPY);
    }
}
