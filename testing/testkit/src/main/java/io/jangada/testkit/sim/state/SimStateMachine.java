package io.jangada.testkit.sim.state;

import io.jangada.api.BatchingStateMachine;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.check.RestorePromises;
import io.jangada.testkit.check.SafetyChecks;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A state machine with a few registers, timers, sessions, and a digest of all applied commands. The result of a command
 * is its index. Depending on the plan, it is durable and applies batches.
 */
public sealed class SimStateMachine implements StateMachine<Long> {

    /** The result of a query. */
    public record View(String value, long lastCommand, long digest) {}

    public static final String FAILED_RESTORE = "simulated failure of a restore";

    private final NodeId node;
    private final SimWorld world;
    private final SafetyChecks checks;
    private final int ballastBytes;
    /** True if snapshots have no files, so that a receiver cannot skip the ballast. */
    private final boolean alwaysWhole;

    private final boolean live;

    private final TreeMap<Integer, Long> registers = new TreeMap<>();
    private final TimerState timers;
    private final SimSessionTable sessions;
    private final StateStore store;
    /** The position of the state at the start; null unless the node has asked for it and the state is durable. */
    private @Nullable LogPosition recovered;

    private BitSet serials = new BitSet();
    private long digest;
    private long lastIndex;
    private boolean failsRestores;
    private int version = 1;

    /** Creates a state machine with empty storage. */
    public SimStateMachine(NodeId node, SimWorld world) {
        this(node, world, new StateStore(node, world));
    }

    private SimStateMachine(NodeId node, SimWorld world, StateStore store) {
        this.node = node;
        this.world = world;
        this.store = store;
        this.timers = new TimerState(node, world);
        this.sessions = new SimSessionTable(world, this::execute);
        this.checks = world.checks();
        this.ballastBytes = world.plan().operations().ballastBytes();
        this.alwaysWhole = world.plan().has(Activity.SLOW_SNAPSHOTS);
        this.live = isLive(world.chance());
    }

    /** Returns the state machine for the next process of this node. It shares only the storage with this one. */
    public SimStateMachine restarted() {
        SimStateMachine next = world.plan().has(Activity.BATCHING_STATE)
                ? new Batching(node, world, store)
                : new SimStateMachine(node, world, store);
        next.version = version % 5 + 1;
        return next;
    }

    /** Makes each restore of this object fail. */
    public void failRestores() {
        failsRestores = true;
    }

    /** Loads the stored state. If a wrapper hides this method, the state machine is in memory, as its node assumes. */
    @Override
    public long lastApplied() {
        if (recovered == null && world.plan().has(Activity.DURABLE_STATE)) {
            StateStore.Stored stored = store.recover();
            recovered = stored == null ? new LogPosition(0, 0) : stored.position();
            if (stored != null) {
                load(stored);
            }
        }
        return recovered == null ? 0 : recovered.index();
    }

    private void load(StateStore.Stored stored) {
        world.stats().deed(Deed.STATE_RECOVERED);
        long index = stored.position().index();
        if (checks.restores().sourceAt(index, checks.committedTerm(index)) == RestorePromises.Source.TRIAL) {
            world.stats().deed(Deed.TRIAL_RECOVERED);
        }
        checks.recovered(node, stored.position().index());
        world.trace().on(node, stored.position().index(), () -> "state of " + stored.position() + " recovered");
        try {
            decode(
                    stored.position().index(),
                    stored.position().term(),
                    stored.state().get(),
                    true);
        } catch (IOException e) {
            throw new IllegalStateException("cannot read a state from memory", e);
        }
    }

    @Override
    public long lastAppliedTerm() {
        return lastApplied() == 0 || recovered == null ? 0 : recovered.term();
    }

    @Override
    public void batchApplied(long index, long term) {
        if (world.plan().has(Activity.SESSIONS)) {
            sessions.commit(index, term);
        }
        if (recovered != null) {
            store.write(index, term, () -> encode(true));
        }
    }

    @Override
    public Long apply(long index, long term, byte[] command) {
        store.changing();
        SimCommand decoded = SimCommand.decode(command);
        switch (decoded.kind()) {
            case PUT -> registers.put(decoded.key(), decoded.serial());
            case NOTE, EQUAL -> {}
            case TIMER -> timers.apply(decoded, command);
            case SESSION -> digest = Digest.mix(digest, sessions.apply(index, term, SimCommand.bodyOf(command)));
        }
        serials.set((int) decoded.serial());
        digest = Digest.mix(Digest.mix(digest, index), Digest.of(command));
        lastIndex = index;
        if (decoded.kind() == SimCommand.Kind.EQUAL) {
            checks.reached(node, index, digest);
            checks.check(() -> world.equal().applied(index));
            return index;
        }
        checks.applied(node, Entry.command(index, term, command), decoded.serial(), digest);
        checks.check(() -> world.order().applied(decoded.serial(), index));
        checks.check(() -> world.bound().applied(decoded.serial(), term));
        return index;
    }

    /** Executes the command of a session. */
    private long execute(long serial, long index) {
        serials.set((int) serial);
        checks.executed(node, serial, index);
        return index;
    }

    @Override
    public long nextTimerMillis() {
        return timers.reportNext();
    }

    @Override
    public void timeReached(long index, long term, long epochMillis) {
        store.changing();
        digest = Digest.mix(Digest.mix(digest, index), timers.fire(index, epochMillis));
        lastIndex = index;
        checks.reached(node, index, digest);
    }

    /** Returns true for every fourth command, so that a nearly full disk accepts some commands and rejects others. */
    @Override
    public boolean freesSpace(byte[] command) {
        boolean frees = SimCommand.decode(command).serial() % 4 == 0;
        world.stats().coverage().used(RaftConfig.class, "freesSpace", frees);
        return frees;
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(new Held(() -> encode(false), !alwaysWhole && lastIndex % 2 == 0, lastIndex % 8 == 0));
    }

    /** Returns whether the snapshots of this simulation are not frozen, and read the live state. */
    public static boolean isLive(SimRandom ofSeed) {
        return ofSeed.fork("live snapshots").chance(0.25);
    }

    /** Returns whether the state machines of this simulation supply digests. */
    public static boolean isCompared(SimRandom ofSeed) {
        return ofSeed.fork("comparisons").chance(0.5);
    }

    @Override
    public Optional<StateSnapshot> stateForDigest() {
        Supplier<byte[]> state =
                () -> (digestFormat() + " " + digest + " " + registers).getBytes(StandardCharsets.UTF_8);
        return isCompared(world.chance()) ? Optional.of(new Held(state, false, false)) : Optional.empty();
    }

    /** Each restart is an upgrade or a downgrade, and the highest version has another digest. */
    @Override
    public int stateMachineVersion() {
        return version;
    }

    @Override
    public int digestFormat() {
        return version / 5;
    }

    /** A snapshot that has one stream or two files. The second file never changes. */
    private final class Held implements StateSnapshot {
        private final Supplier<byte[]> content;
        private final boolean inFiles;
        private final boolean withDigests;

        Held(Supplier<byte[]> state, boolean inFiles, boolean withDigests) {
            byte[] copy = live ? new byte[0] : state.get();
            this.content = live ? state : () -> copy;
            this.inFiles = inFiles;
            this.withDigests = withDigests;
        }

        @Override
        public boolean isFrozen() {
            return !live;
        }

        @Override
        public List<StateFile> files() {
            if (!inFiles) {
                return List.of();
            }
            byte[] bytes = content.get();
            int state = bytes.length - ballastBytes;
            return List.of(file("state", bytes, 0, state), file("ballast", bytes, state, bytes.length));
        }

        private StateFile file(String name, byte[] bytes, int from, int to) {
            StateFile file = StateFile.of(name, Arrays.copyOfRange(bytes, from, to));
            return withDigests ? file : file.withoutDigest();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(content.get());
        }

        @Override
        public void close() {}
    }

    /** Returns the state for its own storage, or for a snapshot. */
    private byte[] encode(boolean forStorage) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(digest);
            out.writeLong(lastIndex);
            out.writeInt(registers.size());
            for (Map.Entry<Integer, Long> register : registers.entrySet()) {
                out.writeInt(register.getKey());
                out.writeLong(register.getValue());
            }
            byte[] known = serials.toByteArray();
            out.writeInt(known.length);
            out.write(known);
            timers.writeTo(out);
            if (world.plan().has(Activity.SESSIONS) && forStorage) {
                sessions.storeTo(out);
            } else if (world.plan().has(Activity.SESSIONS)) {
                sessions.writeTo(out);
            }
            out.write(new byte[ballastBytes]);
        } catch (IOException e) {
            throw new IllegalStateException("cannot write a snapshot to memory", e);
        }
        return bytes.toByteArray();
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (StateFile file : files) {
            try (InputStream in = file.open()) {
                in.transferTo(bytes);
            }
        }
        restore(index, term, new ByteArrayInputStream(bytes.toByteArray()));
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        if (failsRestores) {
            throw new IOException(FAILED_RESTORE);
        }
        store.changing();
        decode(index, term, state, false);
        batchApplied(index, term);
    }

    private void decode(long index, long term, InputStream state, boolean fromStorage) throws IOException {
        DataInputStream in = new DataInputStream(state);
        digest = in.readLong();
        lastIndex = in.readLong();
        registers.clear();
        for (int left = in.readInt(); left > 0; left--) {
            registers.put(in.readInt(), in.readLong());
        }
        serials = BitSet.valueOf(in.readNBytes(in.readInt()));
        timers.readFrom(in);
        if (world.plan().has(Activity.SESSIONS) && fromStorage) {
            sessions.recoverFrom(index, in);
        } else if (world.plan().has(Activity.SESSIONS)) {
            sessions.readFrom(index, term, in);
        }
        if (in.readAllBytes().length != ballastBytes) {
            throw new IOException("the snapshot of entry " + index + " has a wrong length");
        }
        RestorePromises.Source source = checks.restores().sourceAt(index, checks.committedTerm(index));
        if (source == RestorePromises.Source.TRIAL) {
            // No entry gives this digest, so the checkers report each use of this state.
            digest = ~digest;
            return;
        }
        if (source == RestorePromises.Source.DECISION && lastIndex < index) {
            checks.check(() -> checks.restores().replaced(index, term, digest));
            digest = Digest.mix(digest, index);
            lastIndex = index;
            checks.reached(node, index, digest);
        }
        checks.restored(node, index, digest);
    }

    /** Returns the value of a register, in the format of the history. */
    public View query(int key) {
        checks.looked(node, lastIndex, digest);
        return new View(valueOf(key), lastIndex, digest);
    }

    public String valueOf(int key) {
        Long serial = registers.get(key);
        return serial == null ? "" : SimCommand.valueName(serial);
    }

    public Set<Long> serials() {
        Set<Long> all = new TreeSet<>();
        serials.stream().forEach(serial -> all.add((long) serial));
        return all;
    }

    public TimerState timers() {
        return timers;
    }

    public SimSessionTable sessions() {
        return sessions;
    }

    public long digest() {
        return digest;
    }

    /** Returns the index of the last command. */
    public long lastIndex() {
        return lastIndex;
    }

    /** The same state machine with one call for several commands. */
    private static final class Batching extends SimStateMachine implements BatchingStateMachine<Long> {
        private static final int MAX_COMMANDS = 1_024;

        Batching(NodeId node, SimWorld world, StateStore store) {
            super(node, world, store);
        }

        @Override
        public List<Long> applyAll(List<Entry> commands) {
            if (commands.isEmpty() || commands.size() > MAX_COMMANDS) {
                throw new IllegalArgumentException("the node applies a batch of " + commands.size() + " commands");
            }
            if (commands.size() > 1) {
                super.world.stats().deed(Deed.COMMANDS_APPLIED_TOGETHER);
            }
            return commands.stream()
                    .map(command -> apply(command.index(), command.term(), command.payload()))
                    .toList();
        }
    }
}
