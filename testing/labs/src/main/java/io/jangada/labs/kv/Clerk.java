package io.jangada.labs.kv;

import io.jangada.labs.ClientEnd;
import io.jangada.labs.LabCluster;
import io.jangada.labs.LabFailure;
import io.jangada.labs.LabTime;
import io.jangada.labs.Rpc;
import io.jangada.session.SessionCommand;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.history.RegisterModel;
import io.jangada.testkit.history.RegisterModel.Append;
import io.jangada.testkit.history.RegisterModel.Get;
import io.jangada.testkit.history.RegisterModel.Op;
import io.jangada.testkit.history.RegisterModel.Put;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A client of the key-value labs. Each call returns when the operation has been executed exactly once, however often
 * the request was sent.
 *
 * <p>Only one thread at a time may call it, so it has at most one open operation. {@link #reach} may be called by
 * another thread.
 */
final class Clerk {
    /** The pause after all servers have rejected a command, which means that an election is in progress. */
    private static final long PAUSE_MILLIS = 10;

    private static final long NO_SESSION = 0;

    private final LabTime time;
    private final LabCluster cluster;
    private final HistoryRecorder<Op, String> history;
    private final int number;
    private final List<ClientEnd> servers;
    private int leader;
    private long session = NO_SESSION;
    private long sequence;

    /** Creates a client with a unique number. It reaches no server until {@link #reach} is called. */
    Clerk(LabCluster cluster, HistoryRecorder<Op, String> history, int number) {
        this.time = cluster.time();
        this.cluster = cluster;
        this.history = history;
        this.number = number;
        this.servers = IntStream.range(0, cluster.size())
                .mapToObj(server -> cluster.clientEnd("clerk " + number, server))
                .toList();
    }

    /** Sets the servers that this client reaches. */
    void reach(Collection<Integer> reachable) {
        for (int server = 0; server < servers.size(); server++) {
            cluster.network().enable(servers.get(server).name(), reachable.contains(server));
        }
    }

    /** Removes the connections of this client. */
    void end() {
        servers.forEach(server -> cluster.network().deleteEnd(server.name()));
    }

    /** Returns the value of a key; empty if the key does not exist. */
    String get(String key) {
        return operate(new Get(key));
    }

    void put(String key, String value) {
        operate(new Put(key, value));
    }

    void append(String key, String value) {
        operate(new Append(key, value));
    }

    private String operate(Op operation) {
        openSession();
        int recorded = history.invoke(number, operation);
        byte[] payload = KvOperation.encode(operation);
        sequence++;
        KvReply reply = call(() -> SessionCommand.of(session, sequence, sequence - 1, nowMillis(), payload));
        if (!(reply instanceof KvReply.Done done)) {
            throw new LabFailure("clerk " + number + " requested " + operation + " and received " + reply);
        }
        history.ok(recorded, operation instanceof Get ? done.result() : RegisterModel.DONE);
        return done.result();
    }

    private void openSession() {
        if (session == NO_SESSION) {
            KvReply reply = call(() -> SessionCommand.open(nowMillis()));
            if (!(reply instanceof KvReply.Opened opened)) {
                throw new LabFailure("clerk " + number + " requested a session and received " + reply);
            }
            session = opened.sessionId();
        }
    }

    /** Sends a command to each server in turn until one has executed it, starting with the last known leader. */
    private KvReply call(Supplier<byte[]> command) {
        for (int tried = 1; ; tried++) {
            Rpc request = new Rpc("KvRequest", command.get(), () -> "from clerk " + number);
            Optional<Rpc> reply = time.await(servers.get(leader).call(request));
            if (reply.isPresent()) {
                KvReply decoded = KvReply.decode(reply.get().bytes());
                if (!(decoded instanceof KvReply.WrongLeader)) {
                    return decoded;
                }
            }
            leader = (leader + 1) % servers.size();
            if (tried % servers.size() == 0) {
                time.sleep(PAUSE_MILLIS);
            }
        }
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(time.elapsedNanos());
    }
}
