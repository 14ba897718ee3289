package io.jangada.testkit.lab;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Combines messages to one server into fewer calls. The labs count calls; a TCP connection could carry several messages
 * in one packet.
 *
 * <ul>
 *   <li>An append waits briefly for later ones, which are merged into it. In a long stream of appends it waits longer.
 *   <li>If this server's answer is not needed for the majority, an append waits until the others have answered. It then
 *       carries the new commit index too.
 *   <li>In a stream, a commit notice waits for the next append.
 * </ul>
 *
 * Messages are never reordered. Thread-safe.
 */
final class AppendBatcher {
    /** Shorter than the interval at which the labs check for committed commands. */
    private static final long NOTICE_NANOS = TimeUnit.MILLISECONDS.toNanos(9);

    /** A client that starts several commands has started the next one by then. */
    static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Appends with shorter intervals form a stream. */
    private static final long STREAM_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

    /** In a stream of at least this length, a commit notice waits for the next append. */
    private static final int STREAM = 3;

    /** In a stream of at least this length, the interval between appends grows by half. */
    private static final int LONG_STREAM = 30;

    private final LabTime time;
    private final long paceNanos;
    private final LongSupplier spareNanos;
    private final Consumer<Message> sender;
    private @Nullable AppendRequest append;
    /** The timer that sends the waiting append. */
    private LabTime.@Nullable Alarm release;

    private @Nullable CommitNotice notice;
    private long appendedAtNanos;
    /** The time of the latest call. */
    private long calledAtNanos = -HeartbeatLimiter.LEAST_NANOS;

    private long dueNanos;
    private int stream;
    private LeaderCommit acknowledged = LeaderCommit.NONE;
    /** The latest commit index sent, whether it has arrived or not. */
    private LeaderCommit sent = LeaderCommit.NONE;

    /**
     * Creates a batcher for one server.
     *
     * @param paceNanos the minimum interval between appends to this server; 0 disables batching
     * @param spareNanos returns how long an append may currently wait for the commit of its entries; 0 if this server's
     *     answer is needed for the majority
     * @param sender sends the messages
     */
    AppendBatcher(LabTime time, long paceNanos, LongSupplier spareNanos, Consumer<Message> sender) {
        this.time = time;
        this.paceNanos = paceNanos;
        this.spareNanos = spareNanos;
        this.sender = sender;
        this.appendedAtNanos = -paceNanos;
    }

    private void sendAll(List<Message> due) {
        due.forEach(this::recordSent);
        due.forEach(sender);
    }

    private synchronized void recordSent(Message message) {
        calledAtNanos = time.elapsedNanos();
        LeaderCommit news = new LeaderCommit(message.term(), commitIn(message));
        sent = sent.isOlderThan(news) ? news : sent;
    }

    /** Returns the time since the latest call to this server. */
    synchronized long uncalledNanos() {
        return time.elapsedNanos() - calledAtNanos;
    }

    /** Returns whether this heartbeat carries a term or commit index that has not been sent yet. */
    synchronized boolean isNewCommit(HeartbeatRequest heartbeat) {
        return heartbeat.term() > sent.term() || heartbeat.commitIndex() > sent.commit();
    }

    void send(Message message) {
        List<Message> due;
        synchronized (this) {
            due = message instanceof CommitNotice news ? dueWithNotice(news) : dueWith(message);
        }
        sendAll(due);
    }

    private List<Message> dueWith(Message message) {
        if (message instanceof AppendRequest request && !request.entries().isEmpty()) {
            return dueWithEntries(request);
        }
        List<Message> due = new ArrayList<>();
        takeAppend(due);
        dropNoticeUnder(commitIn(message));
        due.add(message);
        return due;
    }

    private List<Message> dueWithNotice(CommitNotice news) {
        AppendRequest waiting = append;
        if (waiting != null && waiting.term() == news.term()) {
            append = withCommit(waiting, Math.max(waiting.leaderCommit(), news.commitIndex()));
            return List.of();
        }
        if (news.term() == acknowledged.term() && news.commitIndex() <= acknowledged.commit()) {
            return List.of();
        }
        if (stream < STREAM) {
            return List.of(news);
        }
        if (notice == null) {
            time.after(NOTICE_NANOS, this::releaseNotice);
        }
        notice = news;
        return List.of();
    }

    private List<Message> dueWithEntries(AppendRequest request) {
        List<Message> due = new ArrayList<>();
        AppendRequest waiting = append;
        if (waiting != null && follows(waiting, request)) {
            append = joined(waiting, request);
            return due;
        }
        takeAppend(due);
        dropNoticeUnder(request.leaderCommit());
        long now = time.elapsedNanos();
        stream = now - appendedAtNanos < STREAM_NANOS ? stream + 1 : 0;
        long wait = waitFor(request, now);
        if (wait > 0) {
            append = request;
            dueNanos = now + wait;
            release = time.after(wait, this::releaseAppend);
        } else {
            appendedAtNanos = now;
            due.add(request);
        }
        return due;
    }

    private long waitFor(AppendRequest request, long now) {
        if (paceNanos == 0) {
            return 0;
        }
        long pace = stream < LONG_STREAM ? paceNanos : paceNanos * 3 / 2;
        Entry last = request.entries().get(request.entries().size() - 1);
        boolean mayBeFollowed = request.leaderCommit() < lastIndexOf(request);
        long wait = Math.max(mayBeFollowed ? GATHER_NANOS : 0, appendedAtNanos + pace - now);
        return mayBeFollowed && last.type() == EntryType.COMMAND ? wait + spareNanos.getAsLong() : wait;
    }

    /**
     * Records a new commit index. If the waiting append has waited for it, it is sent now, unless the minimum interval
     * has not passed.
     */
    void committed(long term, long commit) {
        List<Message> due = new ArrayList<>();
        synchronized (this) {
            AppendRequest waiting = append;
            if (waiting != null && waiting.term() == term && commit > waiting.leaderCommit()) {
                append = withCommit(waiting, commit);
                if (commit >= lastIndexOf(waiting) && time.elapsedNanos() - appendedAtNanos >= paceNanos) {
                    takeAppend(due);
                }
            }
        }
        sendAll(due);
    }

    /** Records that the server has acknowledged this append and thus knows its commit index. */
    synchronized void answered(AppendRequest request) {
        long commit = Math.min(request.leaderCommit(), lastIndexOf(request));
        if (request.term() > acknowledged.term() || commit > acknowledged.commit()) {
            acknowledged = new LeaderCommit(request.term(), commit);
        }
    }

    static long lastIndexOf(AppendRequest request) {
        return request.prevLogIndex() + request.entries().size();
    }

    private static boolean follows(AppendRequest first, AppendRequest second) {
        return first.term() == second.term() && lastIndexOf(first) == second.prevLogIndex();
    }

    private static AppendRequest joined(AppendRequest first, AppendRequest second) {
        List<Entry> entries = new ArrayList<>(first.entries());
        entries.addAll(second.entries());
        return new AppendRequest(
                first.from(),
                first.to(),
                first.term(),
                first.prevLogIndex(),
                first.prevLogTerm(),
                entries,
                second.leaderCommit());
    }

    static AppendRequest withCommit(AppendRequest request, long commit) {
        return new AppendRequest(
                request.from(),
                request.to(),
                request.term(),
                request.prevLogIndex(),
                request.prevLogTerm(),
                request.entries(),
                commit);
    }

    private void takeAppend(List<Message> due) {
        AppendRequest waiting = append;
        if (waiting != null) {
            append = null;
            appendedAtNanos = time.elapsedNanos();
            due.add(waiting);
            if (release != null) {
                release.cancel();
            }
        }
    }

    private void dropNoticeUnder(long commit) {
        CommitNotice waiting = notice;
        if (waiting != null && commit >= waiting.commitIndex()) {
            notice = null;
        }
    }

    /** Returns the commit index in this message, or -1 if it has none. */
    static long commitIn(Message message) {
        if (message instanceof AppendRequest request) {
            return request.leaderCommit();
        } else if (message instanceof CommitNotice news) {
            return news.commitIndex();
        }
        return message instanceof HeartbeatRequest heartbeat ? heartbeat.commitIndex() : -1;
    }

    private void releaseNotice() {
        CommitNotice due;
        synchronized (this) {
            due = notice;
            notice = null;
        }
        if (due != null) {
            sendAll(List.of(due));
        }
    }

    private void releaseAppend() {
        List<Message> due = new ArrayList<>();
        synchronized (this) {
            // A later append may wait now, with its own timer.
            if (time.elapsedNanos() - dueNanos >= 0) {
                takeAppend(due);
            }
        }
        sendAll(due);
    }
}
