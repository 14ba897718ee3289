package io.jangada.rocksdb;

import io.jangada.api.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * The commands and queries of a state machine whose whole state is in RocksDB. It must be deterministic, and must keep
 * no state in fields: all groups share one object, and call it at the same time.
 *
 * @param <R> the result of a command
 */
@FunctionalInterface
public interface RocksLogic<R extends @Nullable Object> {
    /**
     * Applies a command. An exception stops the node, so throw one for an unknown command, and return a result for a
     * command that every version rejects.
     */
    R apply(byte[] command, RocksBatch data);

    /** Answers the read of a remote client. It cannot change the data. An exception fails only this read. */
    default byte[] query(byte[] query, RocksBatch data) {
        throw new UnsupportedOperationException(getClass().getName() + " has no queries. Implement RocksLogic.query");
    }

    /** See {@link StateMachine#validateProposal}. The default accepts all commands. */
    default void validateProposal(byte[] command) throws Exception {}

    /** See {@link StateMachine#freesSpace}. The default is false. */
    default boolean freesSpace(byte[] command) {
        return false;
    }

    /** See {@link StateMachine#stateMachineVersion}. The default is 0. */
    default int stateMachineVersion() {
        return 0;
    }
}
