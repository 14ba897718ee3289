package io.jangada.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.device.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Another program changes the current segment of an open log. */
@EnabledOnOs({OS.LINUX, OS.MAC})
class LostSegmentTest {
    private static final LogIdentity OWNER = new LogIdentity(new ClusterId(1), NodeId.of(7));
    private static final LogOptions SMALL = LogOptions.DEFAULT.withSegmentBytes(1 << 20);
    private static final long UNTIL_NEXT_CHECK_MILLIS = 60;

    private final Path folder;

    LostSegmentTest(@TempDir Path parent) {
        this.folder = parent.resolve("log");
    }

    enum Loss {
        DELETED,
        TRUNCATED,
        ROTATED,
        REPLACED_BY_COPY
    }

    private interface Use {
        void run(Storage log) throws Exception;
    }

    static Stream<Arguments> cases() {
        return Stream.of(Loss.values()).flatMap(loss -> Stream.of(Arguments.of(loss, false), Arguments.of(loss, true)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void laterWritesSurvive(Loss loss, boolean shared) throws Exception {
        withLog(shared, log -> {
            write(log, 1);
            cause(loss);
            Thread.sleep(UNTIL_NEXT_CHECK_MILLIS);
            write(log, 2);
            Thread.sleep(UNTIL_NEXT_CHECK_MILLIS);
            write(log, 3);
        });
        assertThat(folder.resolve("0000000000000003.log")).doesNotExist();
        withLog(shared, log -> {
            assertThat(log.recovered().hardState()).isEqualTo(vote(3));
            assertThat(log.read(2, 3, 1_000)).containsExactly(entry(2), entry(3));
        });
    }

    @ParameterizedTest
    @MethodSource("cases")
    void anIdleLogSavesItsVoteWhenItCloses(Loss loss, boolean shared) throws Exception {
        withLog(shared, log -> write(log, 1));
        withLog(shared, log -> cause(loss));
        withLog(shared, log -> assertThat(log.recovered().hardState()).isEqualTo(vote(1)));
    }

    /** An operator moves the folder aside and restores a backup, and only then stops the node. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplacedFolderRemainsUnchanged(boolean shared) throws Exception {
        Path aside = folder.resolveSibling("aside");
        withLog(shared, log -> {
            write(log, 1);
            Files.move(folder, aside);
            Files.createFile(Files.createDirectory(folder).resolve("LOCK"));
        });
        Files.delete(folder.resolve("LOCK"));
        assertThat(folder).isEmptyDirectory();
        Files.delete(folder);
        Files.move(aside, folder);
        withLog(shared, log -> assertThat(log.read(1, 1, 1_000)).containsExactly(entry(1)));
    }

    private void withLog(boolean shared, Use use) throws Exception {
        try (SharedLog host = shared ? SharedLog.open(RealDisk.open(folder), OWNER, SMALL) : null;
                Storage log = host == null
                        ? SegmentedLog.open(folder, OWNER, SMALL)
                        : host.open(GroupId.FIRST, new MemoryDisk())) {
            use.run(log);
        }
    }

    private void cause(Loss loss) throws IOException {
        Path segment = folder.resolve("0000000000000001.log");
        byte[] content = Files.readAllBytes(segment);
        if (loss != Loss.TRUNCATED) {
            Files.delete(segment);
        }
        if (loss != Loss.DELETED) {
            Files.write(segment, loss == Loss.REPLACED_BY_COPY ? content : new byte[0]);
        }
    }

    private static void write(Storage log, long term) throws IOException {
        log.write(new WriteBatch(term, vote(term), WriteBatch.KEEP_ALL, List.of(entry(term))));
        log.sync();
    }

    private static HardState vote(long term) {
        return new HardState(term, NodeId.of(7));
    }

    private static Entry entry(long term) {
        return Entry.command(term, term, new byte[10]);
    }
}
