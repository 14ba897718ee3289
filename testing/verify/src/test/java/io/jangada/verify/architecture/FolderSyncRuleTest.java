package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import org.junit.jupiter.api.Test;

/** Windows cannot open a folder, so only one class may do that. */
final class FolderSyncRuleTest {

    /** Syncing a file needs no channel for reading. */
    @Test
    void onlyOneClassSyncsAChannelThatItOpensForReading() {
        assertThat(SourceTree.files(".java").stream()
                        .filter(file -> file.toString().contains("/src/main/"))
                        .filter(file -> {
                            String code = SourceTree.read(file);
                            return code.contains("Channel.open(") && code.contains("READ)") && code.contains(".force(");
                        })
                        .map(file -> String.valueOf(file.getFileName())))
                .containsExactly("FolderSync.java");
    }
}
