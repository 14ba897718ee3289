package io.jangada.testkit.sim.state;

import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a durable {@link SimStateMachine}, which survives restarts. It syncs only now and then, so a crash
 * leaves the state at the end of a random earlier batch.
 */
final class StateStore {
    /** A state, and the last entry whose effects it contains. The term is 0 if the state machine does not store it. */
    record Stored(LogPosition position, Supplier<InputStream> state) {}

    private final SimRandom chance;
    private final double syncProbability;
    private final boolean storesTerm;
    private @Nullable Stored synced;
    /** Returns the current state; null within a batch. */
    private @Nullable Supplier<Stored> written;

    StateStore(NodeId node, SimWorld world) {
        this.chance = world.chance().fork("state of node " + node);
        this.syncProbability = 0.2 * chance.unit();
        // A node needs the term only if its log can be damaged.
        this.storesTerm = !world.plan().decay().kinds().isEmpty() || chance.chance(0.7);
    }

    /** Records that the state changes, and is incomplete until the next {@link #write}. */
    void changing() {
        written = null;
    }

    /** Records the state after this entry. It is encoded only if it survives. */
    void write(long index, long term, Supplier<byte[]> state) {
        written = () -> {
            byte[] bytes = state.get();
            return new Stored(new LogPosition(index, storesTerm ? term : 0), () -> new ByteArrayInputStream(bytes));
        };
        if (chance.chance(syncProbability)) {
            synced = written.get();
        }
    }

    /** Returns the state that has survived the end of the previous process; null if there is none. */
    @Nullable
    Stored recover() {
        if (written != null && chance.chance(0.5)) {
            synced = written.get();
        }
        written = null;
        return synced;
    }
}
