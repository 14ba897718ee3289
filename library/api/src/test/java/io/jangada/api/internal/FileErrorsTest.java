package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the remedies for failed file operations. */
class FileErrorsTest {
    @Test
    void aDeniedFileNamesTheUserAndTheInnermostFolderThatExists(@TempDir Path folder) {
        IOException denied = new AccessDeniedException(folder.resolve("a/b").toString());
        assertThat(FileErrors.explained("cannot write", denied))
                .startsWith("cannot write. The user " + System.getProperty("user.name") + " lacks the permission for "
                        + folder + ".")
                .contains(DurableFiles.WINDOWS ? "icacls" : "chmod");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aUserWithoutANameIsNotShownAsAQuestionMark(@TempDir Path folder) throws IOException {
        String name = System.setProperty("user.name", "?");
        try {
            assertThat(FileErrors.user()).isEqualTo(Files.getOwner(folder).getName());
        } finally {
            System.setProperty("user.name", name);
        }
    }

    @Test
    void javasTextForADeniedFileIsOmitted(@TempDir Path folder) {
        IOException denied = new AccessDeniedException(folder.toString());
        for (String text : List.of(denied.toString(), denied.getMessage())) {
            assertThat(FileErrors.explained("cannot read a: " + text, denied)).startsWith("cannot read a. The user ");
        }
    }

    @Test
    void theRemedyOfACauseIsAddedOnce() {
        Exception wrapped = new IllegalStateException("x", new IOException("IO error: No space left on device"));
        String message = FileErrors.explained("cannot write.", wrapped);
        assertThat(message).startsWith("cannot write. The disk is full. Free");
        assertThat(FileErrors.explained(message, wrapped)).isEqualTo(message);
        assertThat(FileErrors.explained("a", new NoSuchFileException("a"))).contains("does not exist");
        assertThat(FileErrors.explained("a", new IOException("damaged"))).isEqualTo("a");
    }
}
