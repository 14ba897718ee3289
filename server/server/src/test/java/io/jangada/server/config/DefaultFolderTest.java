package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a server without {@code --data-dir} does not start empty next to its data. */
class DefaultFolderTest {
    private final Path directory;

    DefaultFolderTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private void create(String path) throws IOException {
        Files.createDirectories(directory.resolve(path));
    }

    private String ofServer(String ending) {
        return DefaultFolder.of(directory, "n1", ending, true);
    }

    @Test
    void eachCommandUsesTheDataOfTheOther() throws IOException {
        assertThat(ofServer(DefaultFolder.ETCD)).isEqualTo("n1.etcd");
        create("n1.jangada/MEMBER");
        assertThat(ofServer(DefaultFolder.ETCD)).isEqualTo("n1.jangada");
        create("n1.etcd/MEMBER");
        assertThatThrownBy(() -> ofServer(DefaultFolder.JANGADA)).hasMessageContainingAll("n1.etcd", "--data-dir");
    }

    @Test
    void onlyARestorePassesOverTheDataOfEtcd() throws IOException {
        create("n1.etcd/member/snap/db");
        assertThat(ofServer(DefaultFolder.JANGADA)).isEqualTo("n1.etcd");
        assertThat(DefaultFolder.of(directory, "n1", DefaultFolder.JANGADA, false))
                .isEqualTo("n1.jangada");
    }

    @Test
    void aRestoreForAnotherNameIsReportedUntilItsFirstStart() throws IOException {
        create("default.jangada/raft");
        assertThatThrownBy(() -> ofServer(DefaultFolder.ETCD)).hasMessageContainingAll("default.jangada", "--name n1");
        create("default.jangada/kv");
        assertThat(ofServer(DefaultFolder.ETCD)).isEqualTo("n1.etcd");
    }
}
