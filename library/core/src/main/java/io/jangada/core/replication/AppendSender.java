package io.jangada.core.replication;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Effects;
import io.jangada.core.log.RaftLog;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.model.Entry;
import io.jangada.core.model.PeerProgress.State;
import io.jangada.core.snapshot.SnapshotSource;
import java.util.List;

/** Sends each follower what it needs next: entries, a snapshot, or the new commit index. */
final class AppendSender {
    private final SnapshotSource source;
    private final RaftConfig config;
    private final RaftLog log;
    private final long term;
    /**
     * The first entry of the term, if all entries before it were committed at the election. No client waits for its
     * commit, so followers learn of it with the next heartbeat or append. 0 if every commit is announced at once.
     */
    private long quietIndex;

    AppendSender(SnapshotSource source) {
        this.source = source;
        this.config = source.config();
        this.log = source.log();
        this.term = source.term();
        this.quietIndex = log.commitIndex() == log.lastIndex() ? log.lastIndex() + 1 : 0;
    }

    /** Announces every commit at once from now on. Returns whether the latest one has not been announced. */
    boolean endQuiet() {
        boolean omitted = quietIndex != 0 && quietIndex == log.commitIndex();
        quietIndex = 0;
        return omitted;
    }

    /** Sends everything that the follower can take now. */
    void send(Peer peer, long nowNanos, Effects out) {
        if (peer.state() != State.SNAPSHOT && peer.needsSnapshot()) {
            if (peer.isRemoved()) {
                return; // The snapshot can contain entries after the removal.
            }
            peer.startSnapshot();
        }
        if (peer.state() == State.SNAPSHOT) {
            peer.snapshot().proceed(source, nowNanos, out);
        }
        while (peer.canSend()) {
            if (peer.nextIndex() > peer.lastIndexToSend()) {
                sendCommitOrProbe(peer, nowNanos, out);
                return;
            }
            List<Entry> entries = log.slice(
                    peer.nextIndex(), peer.lastIndexToSend(), config.limits().maxAppendBytes());
            if (entries.isEmpty()) {
                load(peer, out);
                return;
            }
            sendEntries(peer, entries, nowNanos, out);
        }
    }

    private void load(Peer peer, Effects out) {
        peer.setLoading(true);
        out.load(new Effects.Load(
                peer.id(),
                term,
                peer.nextIndex(),
                peer.lastIndexToSend(),
                config.limits().maxAppendBytes()));
    }

    /** Sends entries that the follower needs next. */
    void sendEntries(Peer peer, List<Entry> entries, long nowNanos, Effects out) {
        sendAppend(peer, entries, out);
        peer.sent(entries, nowNanos);
    }

    private void sendCommitOrProbe(Peer peer, long nowNanos, Effects out) {
        if (peer.state() == State.PROBE) {
            sendEntries(peer, List.of(), nowNanos, out);
        } else if (!peer.hasInflights()) {
            sendCommit(peer, out);
        }
    }

    /** Announces the commit index. The follower does not respond, so this costs one message only. */
    private void sendCommit(Peer peer, Effects out) {
        long commit = Math.min(log.commitIndex(), peer.matchIndex());
        if (peer.commitSent() < commit && commit != quietIndex) {
            out.send(new CommitNotice(config.self(), peer.id(), term, commit));
            peer.setCommitSent(commit);
        }
    }

    /** Repeats a probe without entries, to save bandwidth and disk reads while the follower does not answer. */
    void repeatProbe(Peer peer, Effects out) {
        peer.setSilent(false);
        sendAppend(peer, List.of(), out);
    }

    private void sendAppend(Peer peer, List<Entry> entries, Effects out) {
        long prevIndex = peer.nextIndex() - 1;
        out.send(new AppendRequest(
                config.self(), peer.id(), term, prevIndex, log.termAt(prevIndex), entries, log.commitIndex()));
        peer.setCommitSent(log.commitIndex());
    }
}
