package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Windows cannot open a folder, so only one class may do that. */
final class FolderSyncRuleTest {
    /** A channel for reading that is synced directly, or by a method. */
    private static final Pattern SYNC =
            Pattern.compile("(?s)\\b(\\w+) =\\s+\\w*Channel\\.open\\([^;{]*READ\\).{0,200}\\b\\1\\.force\\("
                    + "|\\b(sync|force)\\w*\\([^;{]*\\.READ\\)");

    /** Syncing a file needs no channel for reading. */
    @Test
    void onlyOneClassSyncsAChannelThatItOpensForReading() {
        assertThat(SourceTree.files(".java").stream()
                        .filter(file -> file.toString().contains("/src/main/"))
                        .filter(file -> SYNC.matcher(SourceTree.read(file)).find())
                        .map(file -> String.valueOf(file.getFileName())))
                .containsExactly("DurableFiles.java");
    }
}
