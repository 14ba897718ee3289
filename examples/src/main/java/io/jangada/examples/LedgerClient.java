package io.jangada.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.admin.GroupAdmin;
import io.jangada.api.GroupId;
import io.jangada.core.model.NodeId;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteHosts;
import io.jangada.rocksdb.RocksStore;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A client of the sharded ledger.
 *
 * @param starts the names after which shards begin, as far as this client has learned them
 */
public record LedgerClient(RemoteHosts<String> hosts, NavigableSet<String> starts) {
    /** Executes a command exactly once, in the shard that has the name. The answer "moved" has no effect. */
    public String send(String verb, String name, String rest) {
        byte[] command = String.join(" ", verb, name, rest).getBytes(UTF_8);
        RemoteClient<String> shard = hosts.group(shardAfter(starts.lower(name)));
        String result = shard.propose(command, Duration.ofMinutes(3)).join();
        if (result.startsWith("moved ")) {
            starts.add(result.substring("moved ".length()));
        }
        return result.startsWith("moved ") ? send(verb, name, rest) : result;
    }

    /** Moves the accounts after a name to a new shard, and returns "" or a refusal. Repeat this after a failure. */
    public String split(String name, GroupAdmin admin, List<NodeId> members) {
        String part = send("split", name, "freeze");
        if (part.contains("=")) {
            var keys = part.lines().collect(Collectors.toMap(line -> line.split("=")[0], line -> line.split("=")[1]));
            var state = SessionStateMachine.withoutSessions(RocksStore.stateOf(keys), SessionLimits.DEFAULT);
            admin.create(shardAfter(name), members, state);
        }
        return part.startsWith("refused") ? part : send("split", name, "drop");
    }

    static GroupId shardAfter(@Nullable String name) {
        return new GroupId(Long.parseLong("1" + Objects.toString(name, ""), 36));
    }
}
