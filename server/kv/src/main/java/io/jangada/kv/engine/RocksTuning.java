package io.jangada.kv.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionPriority;
import org.rocksdb.CompressionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.SstPartitionerFixedPrefixFactory;

/**
 * The options of RocksDB. The native memory of one store is at most a ninth of the heap, and at most 48 MiB: a third
 * for a cache of its tables, and the rest for two memory tables.
 */
final class RocksTuning implements AutoCloseable {
    private static final long THIRD_BYTES =
            Math.max(2L << 20, Math.min(16L << 20, Runtime.getRuntime().maxMemory() / 28));

    private static final long TABLE_BYTES = 16L << 20;
    static final long MEMORY_TABLE_BYTES = THIRD_BYTES;
    /**
     * Values of this size go to files of their own. Merging tables then copies only their addresses. For smaller
     * values, that saves less than it costs to compress each one alone, and to move it out of a mostly deleted file.
     */
    private static final int LEAST_BLOB_BYTES = 1_024;
    /** RocksDB starts a new file with the list of its tables at this size. Each snapshot copies that file. */
    private static final long MANIFEST_BYTES = 1L << 20;

    /**
     * The approximate amount of data that RocksDB rewrites in one step. The disk needs space for the old and the new
     * tables at the same time. A step that merges new tables can be larger.
     */
    private static final long STEP_BYTES = 64L << 20;

    /** The number of new tables from which on they are merged. */
    private static final int NEW_TABLES = 8;

    /** LZ4 skips data without repetitions faster at a negative level. */
    private static final int COMPRESSION_LEVEL = -8;

    private static final int LEAST_OPEN_TABLES = 256;
    private static final int MOST_OPEN_TABLES = 4_096;
    private static final Pattern FILE_HANDLES = Pattern.compile("Max open files +(\\d{1,9})");
    private static final long LOG_FILE_BYTES = 1L << 20;

    private final LRUCache cache = new LRUCache(THIRD_BYTES);
    private final BloomFilter filter = new BloomFilter(10);
    private final CompressionOptions compression = new CompressionOptions().setLevel(COMPRESSION_LEVEL);

    /** A table with keys of two sections would be rewritten whenever keys are appended to the first one. */
    private final SstPartitionerFixedPrefixFactory sections = new SstPartitionerFixedPrefixFactory(1);

    private final Options options;

    RocksTuning() {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                // The last release must read the tables (docs/internals/dependencies.md).
                .setFormatVersion(6)
                .setUniformCvThreshold(-1)
                .setBlockCache(cache)
                .setBlockSize(4 << 10)
                .setFilterPolicy(filter);
        options = withoutSetters()
                .setCreateIfMissing(true)
                .setTableFormatConfig(table)
                .setWriteBufferSize(MEMORY_TABLE_BYTES)
                .setEnableBlobFiles(true)
                .setMinBlobSize(LEAST_BLOB_BYTES)
                .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
                .setMaxManifestFileSize(MANIFEST_BYTES)
                // One thread writes at a time.
                .setAllowConcurrentMemtableWrite(false)
                .setMaxWriteBufferNumber(2)
                .setTargetFileSizeBase(TABLE_BYTES)
                .setMaxBytesForLevelBase(STEP_BYTES)
                .setMaxCompactionBytes(STEP_BYTES)
                .setSstPartitionerFactory(sections)
                .setLevel0FileNumCompactionTrigger(NEW_TABLES)
                .setLevel0SlowdownWritesTrigger(3 * NEW_TABLES)
                .setLevel0StopWritesTrigger(4 * NEW_TABLES)
                // The default order takes the cheapest table first, so that tables of other sections accumulate.
                .setCompactionPriority(CompactionPriority.OldestSmallestSeqFirst)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setCompressionOptions(compression)
                .setMaxOpenFiles(openTables())
                .setMaxBackgroundJobs(2)
                // A failed write must stop the node, so RocksDB may not retry it. This excludes a full disk.
                .setMaxBgErrorResumeCount(0)
                .setParanoidChecks(true)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(LOG_FILE_BYTES)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0);
    }

    /**
     * Returns the options that have no setter: deleted tables leave the cache, and the last level is not rewritten.
     *
     * <p>RocksDB would rewrite each table that is added to its last level, only to remove its sequence numbers.
     * {@link RocksReclaim} rewrites those with deleted data.
     */
    private static Options withoutSetters() {
        Properties properties = new Properties();
        properties.setProperty("bottommost_file_compaction_delay", Integer.toString(Integer.MAX_VALUE));
        properties.setProperty("uncache_aggressiveness", "300");
        // Rows and values are appended to their sections, so the search for a new key starts at the previous one.
        properties.setProperty("memtable_insert_with_hint_prefix_extractor", "capped:2");
        try (DBOptions database = new DBOptions();
                ColumnFamilyOptions family = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties)) {
            return new Options(database, family);
        }
    }

    /** Opening a table takes much longer than a read, so tables stay open up to a quarter of the file handles. */
    private static int openTables() {
        try {
            Matcher limit = FILE_HANDLES.matcher(Files.readString(Path.of("/proc/self/limits")));
            int quarter = limit.find() ? Integer.parseInt(limit.group(1)) / 4 : 0;
            return Math.max(LEAST_OPEN_TABLES, Math.min(quarter, MOST_OPEN_TABLES));
        } catch (IOException e) {
            return LEAST_OPEN_TABLES; // Not Linux.
        }
    }

    Options options() {
        return options;
    }

    @Override
    public void close() {
        options.close();
        sections.close();
        compression.close();
        filter.close();
        cache.close();
    }
}
