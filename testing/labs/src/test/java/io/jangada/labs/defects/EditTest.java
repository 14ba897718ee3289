package io.jangada.labs.defects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.defects.DefectiveCopy;
import io.jangada.defects.Edit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that outdated changes are reported. */
class EditTest {
    private static final String TEXT =
            "For people.\n\n@@ frame a/B.java\n one\n-two\n+2\n@@ defect a/C.java\n\n+three\n";

    @Test
    void parsesKeptRemovedAndAddedLines() {
        List<Edit> edits = Edit.parse("x.edits", TEXT);
        assertThat(edits)
                .containsExactly(
                        new Edit(Edit.Part.FRAME, "a/B.java", "one\ntwo\n", "one\n2\n"),
                        new Edit(Edit.Part.DEFECT, "a/C.java", "\n", "\nthree\n"));
        assertThat(edits.get(0).applyTo("zero\none\ntwo\nthree\n")).isEqualTo("zero\none\n2\nthree\n");
    }

    @Test
    void reportsThatTheCodeHasChanged() {
        Edit edit = Edit.parse("x.edits", TEXT).get(0);
        assertThatThrownBy(() -> edit.applyTo("one\nthree\n"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("not found in a/B.java");
        assertThatThrownBy(() -> edit.applyTo("one\ntwo\none\ntwo\n")).hasMessageContaining("more than once");
    }

    @Test
    void reportsInvalidLines() {
        assertThatThrownBy(() -> Edit.parse("x.edits", "@@ frame a/B.java\n-one\n"))
                .hasMessageContaining("no edit that begins with '@@ defect FILE'");
        assertThatThrownBy(() -> Edit.parse("x.edits", "@@ defect a/B.java\none\n"))
                .hasMessageContaining("begins with none of");
        assertThatThrownBy(() -> Edit.parse("x.edits", "@@ defect a/B.java extra\n-one\n"))
                .hasMessageContaining("should read");
        assertThatThrownBy(() -> Edit.parse("x.edits", "@@ defect a/B.java\n+one\n"))
                .hasMessageContaining("keeps or removes no line");
    }

    /** The tests that compile and run the changes are slow, so this one reports a change that does not apply. */
    @Test
    void allChangesFitTheSources() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/lab-defects"))) {
            assertThat(files)
                    .isNotEmpty()
                    .allSatisfy(file -> DefectiveCopy.requireMatch(file.toString(), Files.readString(file)));
        }
    }
}
