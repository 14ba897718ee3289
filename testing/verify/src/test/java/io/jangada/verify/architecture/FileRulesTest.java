package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each file operation that differs between platforms has one implementation. Examples use only the public API. */
final class FileRulesTest {
    private static final Map<Path, String> SOURCES = SourceTree.files(".java").stream()
            .filter(file -> SourceTree.root()
                    .relativize(file)
                    .toString()
                    .matches("(?!examples|bench.others|testing.support).*src.main.*"))
            .collect(Collectors.toMap(file -> file, SourceTree::read));

    /**
     * {@code RealDisk} renames without a sync, which is a separate step of a {@code Disk}. {@code RepeatedWrites} is in
     * a module that uses only the public API. {@code BenchFolder} and {@code DataFolder} walk without deleting.
     */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            lock              ; FileLock|[cC]hannel\\.(tryLock|lock)\\(      ; FolderLock UninterruptibleChannel
            replacement       ; ATOMIC_MOVE|REPLACE_EXISTING|renameTo\\(     ; DurableFiles RealDisk RepeatedWrites
            walk of a tree    ; Files\\.(walk\\w*|find)\\(|listFiles\\(      ; BenchFolder DataFolder
            deletion of trees ; DirectoryNotEmpty|postVisitDirectory         ; FolderTree
            hard link         ; createLink\\(|nlink"                         ; PrivateFiles
            user in a message ; "user\\.name"\\)(?!\\.equals)                ; FileErrors
            """)
    void onlyTheseClassesHaveTheOperation(String operation, String pattern, String classes) {
        assertThat(classesWith(pattern)).as(operation).containsExactlyInAnyOrder(classes.split(" "));
    }

    @Test
    void oneClassChoosesTheFolderOfEachNativeLibrary() {
        assertThat(classesWith("loadLibrary\\(|(System|Native)\\.load\\(|native\\.workdir"))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(classesWith("NativeCode\\.load\\("));
    }

    private static List<String> classesWith(String pattern) {
        Predicate<String> matches = Pattern.compile(pattern).asPredicate();
        return SOURCES.entrySet().stream()
                .filter(source -> matches.test(source.getValue()))
                .map(source -> String.valueOf(source.getKey().getFileName()).replace(".java", ""))
                .toList();
    }
}
