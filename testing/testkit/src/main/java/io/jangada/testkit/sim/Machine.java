package io.jangada.testkit.sim;

import io.jangada.api.StateMachine;
import io.jangada.api.Witness;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.RaftConfig;

/**
 * The environment of a simulated node. To inject a fault, replace one of its parts.
 *
 * @param stateMachine returns for each command the index at which it was applied; a {@link Witness} on a witness
 * @param snapshotEntries the number of entries between two snapshots; 0 for no snapshots
 * @param seed the seed for all random numbers of the node
 */
public record Machine(
        RaftConfig config,
        Storage storage,
        SnapshotStore snapshots,
        Transport transport,
        StateMachine<Long> stateMachine,
        Clock clock,
        int snapshotEntries,
        long seed) {

    /** Returns a copy with another state machine. A {@link Witness} stays, because it has no state to replace. */
    public Machine withStateMachine(StateMachine<Long> other) {
        if (stateMachine instanceof Witness) {
            return this;
        }
        return new Machine(config, storage, snapshots, transport, other, clock, snapshotEntries, seed);
    }

    public Machine withClock(Clock other) {
        return new Machine(config, storage, snapshots, transport, stateMachine, other, snapshotEntries, seed);
    }
}
