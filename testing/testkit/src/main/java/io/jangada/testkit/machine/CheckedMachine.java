package io.jangada.testkit.machine;

import io.jangada.api.BatchingStateMachine;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The state machine of the user next to the one of the simulator. A marker in the first byte of a command shows that it
 * is for the user's. All results and states are reported to the {@link ReplicaLedger}.
 */
final class CheckedMachine<R, M extends StateMachine<R>> implements BatchingStateMachine<Long> {
    /** The commands of the simulator begin with 0. */
    private static final byte MARKER = 1;

    private static final String OWN_FILE = "jangada-simulator";

    private final String node;
    private final StateMachine<Long> simulated;
    final M tested;
    private final ReplicaLedger<R, M> ledger;
    /** The last entry that the state machine of the user has applied. */
    private long lastIndex;

    private long checkedIndex;
    private long restoredIndex;

    CheckedMachine(String node, StateMachine<Long> simulated, M tested, ReplicaLedger<R, M> ledger) {
        this.node = node;
        this.simulated = simulated;
        this.tested = tested;
        this.ledger = ledger;
        ledger.started(node, tested);
    }

    static byte[] encode(byte[] command) {
        byte[] marked = new byte[command.length + 1];
        marked[0] = MARKER;
        System.arraycopy(command, 0, marked, 1, command.length);
        return marked;
    }

    /** Returns the node and the origin of its state, for messages. */
    @Override
    public String toString() {
        return restoredIndex == 0 ? node : node + " (restored from the snapshot of entry " + restoredIndex + ")";
    }

    @Override
    public boolean freesSpace(byte[] command) {
        return command.length > 0
                && command[0] == MARKER
                && tested.freesSpace(Arrays.copyOfRange(command, 1, command.length));
    }

    @Override
    public List<Long> applyAll(List<Entry> commands) {
        List<Long> results = new ArrayList<>();
        List<Entry> own = new ArrayList<>();
        for (Entry command : commands) {
            byte[] bytes = command.payload();
            if (bytes[0] == MARKER) {
                own.add(Entry.command(command.index(), command.term(), Arrays.copyOfRange(bytes, 1, bytes.length)));
                results.add(command.index());
            } else {
                results.add(simulated.apply(command.index(), command.term(), bytes));
            }
        }
        StateMachine<R> target = tested;
        if (target instanceof BatchingStateMachine<R> batching && !own.isEmpty()) {
            applyTogether(batching, List.copyOf(own));
        } else {
            own.forEach(this::applyAlone);
        }
        return results;
    }

    private void applyAlone(Entry command) {
        String what = this + " cannot apply " + described(command);
        applied(command, ledger.watch(what, () -> tested.apply(command.index(), command.term(), command.payload())));
    }

    private void applyTogether(BatchingStateMachine<R> batching, List<Entry> commands) {
        List<R> results = ledger.watch(this + " cannot apply the batch from " + described(commands.get(0)), () -> {
            List<R> all = batching.applyAll(commands);
            if (all.size() != commands.size()) {
                throw new IllegalStateException(all.size() + " results for " + commands.size() + " commands");
            }
            return all;
        });
        for (int i = 0; i < commands.size(); i++) {
            applied(commands.get(i), results.get(i));
        }
    }

    private void applied(Entry command, R result) {
        lastIndex = command.index();
        ledger.applied(toString(), described(command), command.payload(), result);
    }

    private ReplicaLedger.Entry described(Entry command) {
        return new ReplicaLedger.Entry(
                command.index(), command.term(), ledger.sessions().describe(command.payload()));
    }

    @Override
    public void membershipApplied(long index, long term, Membership membership) {
        ledger.applyOther(toString(), index, tested, each -> each.membershipApplied(index, term, membership));
        lastIndex = index;
    }

    @Override
    public long nextTimerMillis() {
        return ledger.watch(this + " cannot return its next timer", tested::nextTimerMillis);
    }

    @Override
    public void timeReached(long index, long term, long epochMillis) {
        ledger.applyOther(toString(), index, tested, each -> each.timeReached(index, term, epochMillis));
        lastIndex = index;
    }

    @Override
    public void batchApplied(long index, long term) {
        simulated.batchApplied(index, term);
        ledger.watch(this + " cannot end the batch at entry " + index, () -> {
            tested.batchApplied(index, term);
            return index;
        });
        if (checkedIndex != lastIndex) {
            checkedIndex = lastIndex;
            ledger.check(toString(), lastIndex, tested);
        }
    }

    /** Checks the last state of a run. */
    void checkAtRest() {
        ledger.checkLast(toString(), lastIndex, tested);
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        String what = this + " cannot take a snapshot after entry " + lastIndex;
        Optional<StateSnapshot> state = ledger.watch(what, tested::snapshot);
        return state.flatMap(own -> simulated.snapshot().map(other -> new Both(other, own, what)));
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        restoreSimulated(index, term, in);
        restored(index, () -> {
            tested.restore(index, term, in);
            return index;
        });
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        List<StateFile> others = new ArrayList<>();
        for (StateFile file : files) {
            if (file.name().equals(OWN_FILE)) {
                try (DataInputStream in = new DataInputStream(file.open())) {
                    restoreSimulated(index, term, in);
                }
            } else {
                others.add(file);
            }
        }
        restored(index, () -> {
            tested.restoreFiles(index, term, others);
            return index;
        });
    }

    private void restoreSimulated(long index, long term, DataInputStream in) throws IOException {
        lastIndex = in.readLong();
        simulated.restore(index, term, new ByteArrayInputStream(in.readNBytes(in.readInt())));
    }

    private void restored(long index, Callable<Long> restore) {
        ledger.watch(node + " cannot restore the snapshot of entry " + index, restore);
        restoredIndex = index;
        checkedIndex = lastIndex;
        ledger.restored();
        if (lastIndex > 0) {
            ledger.check(toString(), lastIndex, tested);
        }
    }

    /** A snapshot of both state machines, as files if that of the user has files. */
    private final class Both implements StateSnapshot {
        private final StateSnapshot other;
        private final StateSnapshot own;
        private final String what;
        private final long last = lastIndex;

        Both(StateSnapshot other, StateSnapshot own, String what) {
            this.other = other;
            this.own = own;
            this.what = what;
        }

        @Override
        public boolean isFrozen() {
            return other.isFrozen() && own.isFrozen();
        }

        @Override
        public List<StateFile> files() throws IOException {
            List<StateFile> files = new ArrayList<>(ledger.watch(what, own::files));
            if (!files.isEmpty()) {
                files.add(StateFile.of(OWN_FILE, simulatedBytes()));
            }
            return files;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(simulatedBytes());
            // Through memory, because the simulated disk can fail, and this is no failure of the state machine.
            out.write(ledger.watch(what, () -> bytesOf(own)));
        }

        private byte[] simulatedBytes() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream data = new DataOutputStream(bytes);
            byte[] state = bytesOf(other);
            data.writeLong(last);
            data.writeInt(state.length);
            data.write(state);
            return bytes.toByteArray();
        }

        private static byte[] bytesOf(StateSnapshot state) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            state.writeTo(bytes);
            return bytes.toByteArray();
        }

        @Override
        public void close() {
            other.close();
            own.close();
        }
    }
}
