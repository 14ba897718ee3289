package io.jangada.verify.library;

import io.jangada.verify.SourceTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the {@link Snippets} of the current manual. */
final class SnippetsTest {
    @Test
    void eachBlockCompiles(@TempDir Path folder) throws IOException {
        Snippets.compile(SourceTree.root(), SourceTree.files(""), UnaryOperator.identity(), folder);
    }
}
