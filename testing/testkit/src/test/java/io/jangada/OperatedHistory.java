package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.LogPosition;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The commands of one run, as a tree: each has the command before it as its parent, or an initial state. One history is
 * one path in that tree.
 */
final class OperatedHistory {
    private final Map<Long, Long> parents = new HashMap<>();
    private final Map<Long, LogPosition> positions = new HashMap<>();
    private final Consumer<String> mixed;

    OperatedHistory(Consumer<String> mixed) {
        this.mixed = mixed;
    }

    /** Returns whether one of two states has led to the other. */
    boolean areOnOnePath(long one, long other) {
        return leadsTo(one, other) || leadsTo(other, one);
    }

    boolean leadsTo(long earlier, long later) {
        Long at = later;
        while (at != null && at != earlier) {
            at = parents.get(at);
        }
        return at != null;
    }

    /** A recovery can commit a command that the lost group has dropped and repeated at another index. */
    void forgetParents() {
        parents.clear();
    }

    /** Returns the index and the term that the state machines have got with a command. */
    LogPosition positionOf(long command) {
        return requireNonNull(positions.get(command));
    }

    boolean startsFromBackup(long command) {
        long at = command;
        while (at > 0) {
            at = parents.getOrDefault(at, 0L);
        }
        return at < 0;
    }

    static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** The versions of the application. */
    enum Release {
        WITHOUT_DIGEST,
        GOOD,
        NEW_DIGEST_FORMAT,
        /** Equal states have another digest in each process. */
        UNORDERED_DIGEST,
        /** Cannot read the commands and snapshots of the others. */
        TOO_OLD,
        /** Gets a wrong state from each command and snapshot. */
        WRONG
    }

    /** A state machine whose state is its latest command. Initial states are negative. */
    final class Replica implements StateMachine<Long> {
        private final Release release;
        private final long process;
        long latest;

        /** Snapshots pass this on. */
        boolean wrong;

        Replica(Release release, long process) {
            this.release = release;
            this.process = process;
        }

        private void load() {
            if (release == Release.TOO_OLD) {
                throw new IllegalArgumentException("unknown format");
            }
            wrong |= release == Release.WRONG;
        }

        @Override
        public Optional<StateSnapshot> stateForDigest() {
            return switch (release) {
                case WITHOUT_DIGEST -> Optional.empty();
                case UNORDERED_DIGEST -> Optional.of(StateSnapshot.of(bytesOf(process)));
                default -> snapshot();
            };
        }

        @Override
        public int digestFormat() {
            return release == Release.NEW_DIGEST_FORMAT ? 1 : 0;
        }

        @Override
        public Long apply(long index, long term, byte[] bytes) {
            load();
            long command = ByteBuffer.wrap(bytes).getLong();
            Long parent = parents.putIfAbsent(command, latest);
            if (parent != null && parent != latest) {
                mixed.accept(
                        "command " + command + " follows " + parent + " on one node and " + latest + " on another");
            }
            positions.put(command, new LogPosition(index, term));
            latest = command;
            return command;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(StateSnapshot.of(Arrays.copyOf(bytesOf(latest), Long.BYTES + (wrong ? 1 : 0))));
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            latest = new DataInputStream(state).readLong();
            wrong = state.read() >= 0;
            load();
        }
    }
}
