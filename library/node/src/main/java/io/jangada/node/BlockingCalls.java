package io.jangada.node;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The waits, threads and temporary files of backups and rollbacks. A simulator replaces them, so that these calls run
 * in virtual time.
 *
 * <p><b>Low-level API.</b> Most programs do not need this type.
 */
public interface BlockingCalls {
    BlockingCalls SYSTEM = new BlockingCalls() {};

    /** Called before the calling thread waits for a future. A simulator returns when the future is done. */
    default void beforeWaiting(CompletableFuture<?> future) {}

    /** Returns the executor that reads a backup. The argument has one thread, which it starts at its first task. */
    default Executor reader(Executor own) {
        return own;
    }

    /** Returns the folder for the state before a rollback, if the snapshots have none in the file system. */
    default Path temporaryFolder() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }
}
