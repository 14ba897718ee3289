package io.jangada.labs.kv;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one server whose commands are not applied yet. Each is answered when its command is applied, or when
 * this server can no longer expect that.
 *
 * <p>A command is identified by its tag. Replies are sent without a lock. Thread-safe.
 */
final class PendingRequests {
    /** One request. Its command should be applied at this index if the leader of this term does not fail. */
    record Client(long index, long term, long tag, Consumer<KvReply> answer) {}

    private record Applied(long tag, KvReply reply) {}

    private static final KvReply RETRY = new KvReply.WrongLeader();

    private final TreeMap<Long, Client> byIndex = new TreeMap<>();
    /**
     * The results of commands that were applied while a request was being started. One of them may belong to that
     * request.
     */
    private final Map<Long, Applied> early = new HashMap<>();

    private int starting;
    private long lastApplied;

    PendingRequests(long restored) {
        lastApplied = restored;
    }

    /** Records that a command has been passed to Raft. {@link #add} or {@link #requestRejected} must follow. */
    synchronized void requestStarted() {
        starting++;
    }

    synchronized void requestRejected() {
        starting--;
        if (starting == 0) {
            early.clear();
        }
    }

    /** Adds a request, or answers it at once if its command is already applied. */
    void add(Client client) {
        KvReply now = null;
        Client displaced = null;
        synchronized (this) {
            if (client.index() > lastApplied) {
                displaced = byIndex.put(client.index(), client);
            } else {
                now = replyTo(client, early.get(client.index()));
            }
            requestRejected();
        }
        if (now != null) {
            client.answer().accept(now);
        }
        if (displaced != null) {
            displaced.answer().accept(RETRY);
        }
    }

    private static KvReply replyTo(Client client, @Nullable Applied applied) {
        return applied != null && applied.tag() == client.tag() ? applied.reply() : RETRY;
    }

    /** Records the result of a command. */
    void applied(long index, long tag, KvReply reply) {
        Client client;
        Applied applied = new Applied(tag, reply);
        synchronized (this) {
            lastApplied = index;
            client = byIndex.remove(index);
            if (starting > 0) {
                early.put(index, applied);
            }
        }
        if (client != null) {
            client.answer().accept(replyTo(client, applied));
        }
    }

    /** Records a snapshot that replaces all commands up to this one. Their results are unknown. */
    void covered(long index) {
        List<Client> clients;
        synchronized (this) {
            lastApplied = index;
            Map<Long, Client> below = byIndex.headMap(index, true);
            clients = List.copyOf(below.values());
            below.clear();
        }
        clients.forEach(client -> client.answer().accept(RETRY));
    }

    /**
     * Records the term and role of this server. Requests of other terms, or of a former leader, may never be applied
     * here, so they are answered now.
     */
    void leadership(long term, boolean leads) {
        List<Client> clients = new ArrayList<>();
        synchronized (this) {
            for (Iterator<Client> all = byIndex.values().iterator(); all.hasNext(); ) {
                Client client = all.next();
                if (!leads || client.term() != term) {
                    all.remove();
                    clients.add(client);
                }
            }
        }
        clients.forEach(client -> client.answer().accept(RETRY));
    }
}
