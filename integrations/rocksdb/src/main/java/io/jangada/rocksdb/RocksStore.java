package io.jangada.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.StateMachineFactory;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderLock;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.NativeCode;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;

/**
 * A folder with one RocksDB database for each group. The databases share one memory limit and the threads of RocksDB.
 *
 * <pre>{@code
 * RocksStore store = RocksStore.open(Path.of("state-1"));
 * hostBuilder.stateMachines(store.withSessions(new Ledger(), ResultCodec.TEXT));
 * }</pre>
 *
 * <p>Put the folder on the file system of the node's folder, so that snapshots can link its files. Thread-safe.
 */
public final class RocksStore implements AutoCloseable {
    /** The end of the name of a folder that is incomplete or about to be deleted. */
    static final String TEMPORARY = ".tmp";

    private static final long DEFAULT_BYTES = 256L << 20;
    private static final long LEAST_BYTES = 8L << 20;
    private static final String LOCK = "STORE-LOCK";

    private final Path folder;
    private final FolderLock lock;
    private final LRUCache cache;
    private final WriteBufferManager memoryTables;
    private final BloomFilter filter = new BloomFilter(10);
    private final Options options;
    private final RocksMemory memory;

    /** The groups whose database is in use. A value is empty while it is opened or deleted. */
    private final Map<GroupId, Optional<RocksStateMachine<?>>> inUse = new HashMap<>();

    private boolean closed;

    private RocksStore(Path folder, FolderLock lock, long memoryBytes) {
        this.folder = folder;
        this.lock = lock;
        cache = new LRUCache(memoryBytes);
        memoryTables = new WriteBufferManager(memoryBytes / 2, cache);
        memory = new RocksMemory(cache, memoryBytes / 2);
        options = new Options()
                .setCreateIfMissing(true)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        // The last release must read the tables (docs/internals/dependencies.md).
                        .setFormatVersion(6)
                        .setUniformCvThreshold(-1)
                        .setBlockCache(cache)
                        .setFilterPolicy(filter)
                        .setCacheIndexAndFilterBlocks(true))
                .setWriteBufferManager(memoryTables)
                .setWriteBufferSize(Math.min(32L << 20, memoryBytes / 8))
                // The default would reserve a MiB for each group with one change.
                .setArenaBlockSize(32 << 10)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setMaxOpenFiles(128)
                // Each snapshot copies the manifest, and RocksDB reserves disk space for it.
                .setMaxManifestFileSize(1 << 20)
                .setAllowFAllocate(false)
                // A failed write must stop the node, so RocksDB may not retry it.
                .setMaxBgErrorResumeCount(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0);
    }

    /** Calls {@link #open(Path, long)} with 256 MiB. */
    public static RocksStore open(Path folder) throws IOException {
        return open(folder, DEFAULT_BYTES);
    }

    /**
     * Opens and locks a folder. It is created if it does not exist.
     *
     * @param memoryBytes the native memory for the cache and the unwritten changes of all groups; at least 8 MiB
     * @throws IOException if the folder cannot be used. The message says why and what to do
     */
    public static RocksStore open(Path folder, long memoryBytes) throws IOException {
        if (memoryBytes < LEAST_BYTES) {
            throw new IllegalArgumentException(
                    "memoryBytes is " + memoryBytes + "; it must be at least " + LEAST_BYTES);
        }
        Path home = folder.toAbsolutePath();
        FolderLock lock = lock(home);
        try {
            for (Path each : FolderTree.list(home)) {
                if (each.toString().endsWith(TEMPORARY)) {
                    FolderTree.delete(each);
                }
            }
            NativeCode.load("RocksDB", RocksStore::loadLibrary, home);
            return new RocksStore(home, lock, memoryBytes);
        } catch (Throwable e) {
            lock.close();
            throw e;
        }
    }

    private static void loadLibrary(Path folder) throws IOException {
        NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
        RocksDB.loadLibrary();
    }

    private static FolderLock lock(Path folder) throws IOException {
        try {
            List<Path> content = FolderTree.list(PrivateFiles.createFolders(folder));
            if (!content.contains(folder.resolve(LOCK))
                    && !List.of(folder.resolve("lost+found")).containsAll(content)) {
                throw new IOException("it contains other files. Use an empty folder");
            }
            return FolderLock.take(folder.resolve(LOCK));
        } catch (FolderLock.HeldException e) {
            throw new IOException(
                    "Cannot use " + folder + " for RocksDB: it is in use. Give each host its own folder", e);
        } catch (IOException e) {
            throw new IOException(
                    FileErrors.explained("Cannot use " + folder + " for RocksDB: " + e.getMessage(), e), e);
        }
    }

    /**
     * Returns a state with these keys and values, from which a new group can start. They are read while it is written.
     */
    public static StateSnapshot stateOf(Iterable<? extends Map.Entry<byte[], byte[]>> entries) {
        return new RocksStream(requireNonNull(entries, "entries"));
    }

    /** Returns a state with these texts in UTF-8. Equal maps give equal states. */
    public static StateSnapshot stateOf(Map<String, String> entries) {
        return stateOf(new TreeMap<>(entries)
                .entrySet().stream()
                        .map(each -> Map.entry(
                                each.getKey().getBytes(UTF_8), each.getValue().getBytes(UTF_8)))
                        .toList());
    }

    /**
     * Opens the state machine of a group, with its stored data. A single node uses {@link GroupId#FIRST}.
     *
     * @throws IllegalStateException if it is open already
     */
    public <R extends @Nullable Object> RocksStateMachine<R> open(GroupId group, RocksLogic<R> logic)
            throws IOException {
        requireNonNull(logic, "logic");
        claim(group);
        try {
            AtomicBoolean released = new AtomicBoolean();
            RocksStateMachine<R> machine =
                    new RocksStateMachine<>(folder.resolve(group.toString()), options, memory, logic, () -> {
                        if (!released.getAndSet(true)) {
                            release(group);
                        }
                    });
            synchronized (this) {
                inUse.put(group, Optional.of(machine));
                notifyAll();
            }
            return machine;
        } catch (Throwable e) {
            release(group);
            throw e;
        }
    }

    /** Returns a factory for a host whose groups have no sessions. */
    public <R extends @Nullable Object> StateMachineFactory<R> stateMachines(RocksLogic<R> logic) {
        return new Factory<>(requireNonNull(logic, "logic"), machine -> machine);
    }

    /** Returns a factory for a host whose groups have sessions with the default limits, as remote clients need. */
    public <R extends @Nullable Object> StateMachineFactory<SessionReply<R>> withSessions(
            RocksLogic<R> logic, ResultCodec<R> codec) {
        requireNonNull(codec, "codec");
        return new Factory<>(requireNonNull(logic, "logic"), machine -> new SessionStateMachine<>(machine, codec));
    }

    private final class Factory<R, T> implements StateMachineFactory<T> {
        private final RocksLogic<R> logic;
        private final Function<RocksStateMachine<R>, StateMachine<T>> wrapper;

        Factory(RocksLogic<R> logic, Function<RocksStateMachine<R>, StateMachine<T>> wrapper) {
            this.logic = logic;
            this.wrapper = wrapper;
        }

        @Override
        public StateMachine<T> open(GroupId group) throws IOException {
            RocksStateMachine<R> machine = RocksStore.this.open(group, logic);
            try {
                return wrapper.apply(machine);
            } catch (Throwable e) {
                machine.close();
                throw e;
            }
        }

        @Override
        public void delete(GroupId group) throws IOException {
            claim(group);
            try {
                Path deleted = folder.resolve(group + TEMPORARY);
                FolderTree.delete(deleted);
                if (Files.exists(folder.resolve(group.toString()))) {
                    DurableFiles.rename(folder.resolve(group.toString()), deleted);
                    FolderTree.delete(deleted);
                }
            } finally {
                release(group);
            }
        }
    }

    private synchronized void claim(GroupId group) {
        if (closed || inUse.putIfAbsent(requireNonNull(group, "group"), Optional.empty()) != null) {
            throw new IllegalStateException("Cannot use the database of group " + group + " in " + folder + ": "
                    + (closed ? "the store is closed" : "it is open. Close its state machine first"));
        }
    }

    private synchronized void release(GroupId group) {
        inUse.remove(group);
        notifyAll();
    }

    /** Closes the state machines that are still open, and unlocks the folder. Close their nodes first. */
    @Override
    public void close() throws IOException {
        endClaims().forEach(RocksStateMachine::close);
        options.close();
        filter.close();
        memoryTables.close();
        cache.close();
        lock.close();
    }

    private synchronized List<RocksStateMachine<?>> endClaims() throws IOException {
        closed = true;
        try {
            while (inUse.containsValue(Optional.empty())) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Cannot close " + folder + ": the thread was interrupted. Repeat the call", e);
        }
        return inUse.values().stream().flatMap(Optional::stream).toList();
    }
}
