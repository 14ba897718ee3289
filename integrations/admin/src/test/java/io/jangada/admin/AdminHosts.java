package io.jangada.admin;

import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Hosts with admin servers in this JVM. Each group counts its commands. */
public final class AdminHosts extends RealRig {
    final List<RaftHost> hosts = new ArrayList<>();
    final List<String> endpoints = new ArrayList<>();

    /** The state machines of these hosts cannot be opened. */
    final Set<Integer> broken = ConcurrentHashMap.newKeySet();

    static final class Count implements StateMachine<Long> {
        private long count;

        @Override
        public Long apply(long index, long term, byte[] command) {
            return ++count;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(stateOf(count));
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            count = new DataInputStream(state).readLong();
        }
    }

    static StateSnapshot stateOf(long count) {
        return StateSnapshot.of(ByteBuffer.allocate(Long.BYTES).putLong(count).array());
    }

    AdminHosts(int count) throws IOException {
        super(null);
        for (int id = 1; id <= count; id++) {
            int number = id;
            RaftHost host = start(host(id).segmentBytes(1 << 20).stateMachines(group -> {
                if (broken.contains(number)) {
                    throw new IOException("No space left on device");
                }
                return new Count();
            }));
            hosts.add(host);
            endpoints.add(serve(this, host));
        }
    }

    /** Starts the admin server of a host, and returns its address. */
    public static String serve(RealRig rig, RaftHost host) throws IOException {
        return "127.0.0.1:"
                + rig.own(AdminServer.forHost(host).start("127.0.0.1:0"))
                        .address()
                        .getPort();
    }

    GroupAdmin admin() {
        return GroupAdmin.of(endpoints);
    }

    /** Returns the count after one more command. */
    Object count(GroupId group) {
        NodeId member = admin().members(group).membership().voters().get(0);
        return latestHost(member.value())
                .node(group)
                .orElseThrow()
                .propose(new byte[1], Duration.ofMinutes(1))
                .join();
    }

    List<Integer> replicaCounts() {
        return hosts.stream().map(host -> host.groups().size()).toList();
    }

    static List<NodeId> ids(long... ids) {
        return Arrays.stream(ids).mapToObj(NodeId::of).toList();
    }
}
