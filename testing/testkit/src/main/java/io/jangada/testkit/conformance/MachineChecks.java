package io.jangada.testkit.conformance;

import static io.jangada.testkit.conformance.Expectations.require;
import static io.jangada.testkit.conformance.Expectations.requireEqual;

import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.session.DurableStateMachine;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;

/** The rules of {@link DurableStateMachine}. The state at an index is that after the commands up to this number. */
record MachineChecks<M extends DurableStateMachine<?> & Closeable>(
        StoreFixture<M> fixture, IntFunction<byte[]> commands, Function<M, ?> state) {
    private static final long TERM = 3;

    /** The content of a snapshot. Its files have no path, like those of a backup. */
    private record Copy(List<StateFile> files, StateFile stream) {
        static Copy of(StateSnapshot snapshot) throws IOException {
            try (snapshot) {
                List<StateFile> files = new ArrayList<>();
                for (StateFile file : snapshot.files()) {
                    try (InputStream in = file.open()) {
                        files.add(StateFile.of(file.name(), in.readAllBytes()));
                    }
                }
                ByteArrayOutputStream stream = new ByteArrayOutputStream();
                if (files.isEmpty()) {
                    snapshot.writeTo(stream);
                }
                return new Copy(files, StateFile.of("stream", stream.toByteArray()));
            }
        }

        void restore(DurableStateMachine<?> machine, int index) throws IOException {
            if (files.isEmpty()) {
                machine.restore(index, TERM, stream.open(), record(index));
            } else {
                machine.restoreFiles(index, TERM, files, record(index));
            }
        }
    }

    List<ConformanceCheck> all() {
        return List.of(
                new ConformanceCheck("a restart has the data, position and sessions of the last commit", this::restart),
                new ConformanceCheck("a power failure leaves the state of one commit", this::powerFailure),
                new ConformanceCheck("a restore replaces everything by the state of the snapshot", this::restore),
                new ConformanceCheck("a restore works after a rejected one", this::rejectedRestore));
    }

    private static Map<String, byte[]> record(int index) {
        return Map.of("s-" + index, new byte[] {(byte) index});
    }

    /** Commits each command, with one record that replaces the previous one. */
    private M advance(M machine, int last) throws IOException {
        for (int index = (int) machine.lastApplied() + 1; index <= last; index++) {
            machine.apply(index, TERM, commands.apply(index));
            machine.commit(index, TERM, record(index), Set.of("s-" + (index - 1)));
        }
        return machine;
    }

    private M at(CheckScope scope, Path folder, int index) throws IOException {
        return advance(scope.own(fixture.open(folder)), index);
    }

    private void requireAt(CheckScope scope, M machine, int index) throws IOException {
        requireEqual("lastApplied()", machine.lastApplied(), (long) index);
        requireEqual("lastAppliedTerm()", machine.lastAppliedTerm(), index == 0 ? 0 : TERM);
        Map<String, byte[]> sessions = machine.storedSessions();
        requireEqual(
                "the keys of storedSessions()",
                sessions.keySet(),
                index == 0 ? Set.of() : record(index).keySet());
        require(
                sessions.values().stream().allMatch(value -> Arrays.equals(value, new byte[] {(byte) index})),
                "a record of the sessions has another value");
        requireEqual("the state", state.apply(machine), state.apply(at(scope, scope.newFolder(), index)));
    }

    private void restart(CheckScope scope) throws Exception {
        Path folder = scope.newFolder();
        M machine = at(scope, folder, 0);
        requireAt(scope, machine, 0);
        Object empty = state.apply(machine);
        require(!empty.equals(state.apply(advance(machine, 20))), "the commands do not change the state");
        machine.apply(21, TERM, commands.apply(21));
        scope.release(machine);
        requireAt(scope, at(scope, folder, 0), 20);
    }

    private void powerFailure(CheckScope scope) throws Exception {
        Path folder = scope.newFolder();
        M machine = at(scope, folder, 50);
        fixture.failPower(folder);
        try {
            scope.release(machine);
        } catch (IOException e) {
            // The storage has no power.
        }
        M restarted = at(scope, folder, 0);
        requireAt(scope, restarted, (int) restarted.lastApplied());
    }

    private void restore(CheckScope scope) throws Exception {
        M source = at(scope, scope.newFolder(), 9);
        source.apply(10, TERM, commands.apply(10));
        // The records of the restore replace these too.
        source.commit(10, TERM, record(99), Set.of());
        StateSnapshot snapshot = source.snapshot().orElseThrow(() -> new AssertionError("snapshot() is empty"));
        if (snapshot.isFrozen()) {
            advance(source, 15);
        }
        Copy copy = Copy.of(snapshot);
        for (int before : new int[] {0, 30}) {
            Path folder = scope.newFolder();
            M target = at(scope, folder, before);
            copy.restore(target, 10);
            requireAt(scope, target, 10);
            scope.release(advance(target, 12));
            requireAt(scope, at(scope, folder, 0), 12);
        }
    }

    private void rejectedRestore(CheckScope scope) throws Exception {
        M machine = at(scope, scope.newFolder(), 10);
        Copy good = Copy.of(machine.snapshot().orElseThrow(() -> new AssertionError("snapshot() is empty")));
        List<StateFile> foreign = good.files().stream()
                .map(file -> StateFile.of(file.name(), CheckScope.bytes(1, 3)))
                .toList();
        try {
            new Copy(foreign, StateFile.of("stream", CheckScope.bytes(1, 3))).restore(machine, 40);
        } catch (IOException | RuntimeException e) {
            // Any exception rejects a backup.
        }
        good.restore(machine, 10);
        requireAt(scope, advance(machine, 11), 11);
    }
}
