package io.jangada.verify.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The start script {@code ./jangada} in the root of the source tree. */
public final class StartScript {
    private StartScript() {}

    /** Returns the command that runs {@code ./jangada} with these arguments and the jars of the current build. */
    public static List<String> command(String... words) {
        markAsUpToDate();
        List<String> command = new ArrayList<>();
        command.add(SourceTree.root().resolve("jangada").toString());
        command.addAll(List.of(words));
        return command;
    }

    /**
     * Marks the jars as up to date. Otherwise the script could start another build, which would replace the jars while
     * the tests use them.
     */
    private static void markAsUpToDate() {
        Path target = SourceTree.root().resolve("server/cli/target");
        assertThat(target.resolve("lib"))
                .as("packaged command line; run mvn verify, not mvn test")
                .isDirectory();
        try {
            for (Path folder : List.of(target, SourceTree.root().resolve("testing/labs/target"))) {
                Path stamp = Files.write(folder.resolve("jangada-built"), new byte[0]);
                Files.setLastModifiedTime(stamp, FileTime.from(Instant.now()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
