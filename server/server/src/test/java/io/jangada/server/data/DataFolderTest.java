package io.jangada.server.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the data folder of another product is rejected and not changed. */
class DataFolderTest {

    @ParameterizedTest
    @CsvSource({"member/wal, etcd", "raft/raft.db, Consul", "version-2, ZooKeeper"})
    void dataOfAnotherProductIsNotChanged(String content, String product, @TempDir Path folder) throws IOException {
        Files.createDirectories(folder.resolve(content));
        assertThatThrownBy(() -> DataFolder.open(folder))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(folder.toString(), "contains data of " + product, "Choose another folder");
        try (Stream<Path> found = Files.list(folder)) {
            assertThat(found).containsExactly(folder.resolve(content.replaceFirst("/.*", "")));
        }
    }
}
