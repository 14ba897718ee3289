package io.jangada.testkit.conformance;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Opens the log stores or snapshot stores that a {@link ConformanceSuite} tests.
 *
 * @param <S> the store
 */
@FunctionalInterface
public interface StoreFixture<S extends AutoCloseable> {
    /**
     * Opens a store. A new folder stands for an empty store, and the same folder again for a restart. A store without
     * files can use the path as a name. The suite closes the store and deletes the folder.
     */
    S open(Path folder) throws IOException;

    /**
     * Simulates a power failure: the open store of this folder loses all data that is not durable. The suite then
     * closes the store, ignores an {@link IOException} from that, and opens it again.
     *
     * <p>The default does nothing. The suite then cannot detect a missing fsync.
     */
    default void failPower(Path folder) throws IOException {}
}
