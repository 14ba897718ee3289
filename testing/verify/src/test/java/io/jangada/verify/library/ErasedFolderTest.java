package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.ports.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class ErasedFolderTest {
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aRunningNodeFailsAndNamesItsMissingFolder(@TempDir Path parent) throws Exception {
        Path folder = parent.resolve("data");
        try (RaftNode<String> node = Jangada.<String>builder((index, term, command) -> "")
                .self(1, FreePorts.addresses(1).get(0))
                .directory(folder)
                .start()) {
            node.propose(new byte[1]).join();
            CompletableFuture<NodeStatus> changed = new CompletableFuture<>();
            node.onStatusChange(status -> {
                if (status.failure() != null || status.disk().space().isFull()) {
                    changed.complete(status);
                }
            });

            Files.move(folder, parent.resolve("gone"));

            assertThat(changed.get(1, TimeUnit.MINUTES).failure()).hasMessageContaining(folder.toString());
        }
    }
}
