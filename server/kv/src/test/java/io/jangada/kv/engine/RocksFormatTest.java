package io.jangada.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

class RocksFormatTest {
    /** RocksDB finds an index uniform if its keys are evenly spaced, as revisions are. */
    @Test
    void theLastReleaseCanReadTheTables(@TempDir Path folder) throws IOException, RocksDBException {
        try (Engine engine = RocksEngine.open(folder)) {
            Batch batch = new Batch();
            for (int key = 0; key < 2_000; key++) {
                batch.put(ByteBuffer.allocate(Integer.BYTES).putInt(key).array(), new byte[100]);
            }
            engine.write(batch);
            engine.flush();
        }
        try (RocksDB db = RocksDB.openReadOnly(folder.resolve("db-00000001").toString())) {
            assertThat(db.getPropertiesOfAllTables().values())
                    .extracting(TableProperties::getFormatVersion)
                    .containsOnly(6L);
            assertThat(db.getProperty("rocksdb.aggregated-table-properties")).contains("# uniform blocks=0;");
        }
    }
}
