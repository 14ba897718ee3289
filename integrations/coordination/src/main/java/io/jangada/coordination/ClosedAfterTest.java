package io.jangada.coordination;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Keeps JUnit out of the exported signatures, so that a program in a named module compiles without it. */
abstract class ClosedAfterTest implements AfterEachCallback {
    abstract void close();

    @Override
    public void afterEach(ExtensionContext context) {
        close();
    }
}
