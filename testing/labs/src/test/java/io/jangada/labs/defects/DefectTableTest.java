package io.jangada.labs.defects;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.labs.LabMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the table in {@code testing/labs/defects.md} lists exactly the tested defects. */
class DefectTableTest {
    private static final Path TABLE = Path.of("defects.md");

    @Test
    void theTableHasALineForEachDefect() throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(TABLE)) {
            if (line.startsWith("| `")) {
                String[] cells = line.split("\\|", -1);
                // Defect, classes, and scenario with seed. The description is not tested.
                lines.add(String.join("|", cells[1].strip(), cells[3].strip(), cells[4].strip()));
            }
        }
        List<String> expected = new ArrayList<>();
        for (Defect defect : Defect.values()) {
            String run = defect.mode() == LabMode.VIRTUAL ? "seed " + defect.seed() : "real time";
            expected.add(
                    "`" + defect + "`|" + String.join(", ", defect.classes()) + "|" + defect.scenario() + ", " + run);
        }
        assertThat(lines).isEqualTo(expected);
    }
}
