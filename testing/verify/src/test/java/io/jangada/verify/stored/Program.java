package io.jangada.verify.stored;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A running program on the data of a fixture. It may call a newer API only for a word that earlier releases omit. */
interface Program extends Closeable {
    /** Writes the first part of the data, which reaches a snapshot. */
    void writeStart() throws Exception;

    /** Writes the second part, which a killed program has only in its log. */
    void writeTail() throws Exception;

    /** Adds lines to the content, one of which contains the text. */
    void add(String text) throws Exception;

    /** Returns the whole state as lines. The fixtures contain these lines, so their form cannot change. */
    List<String> content() throws Exception;

    void backUp(Path file) throws IOException;

    /** Ends the processes of the program with SIGKILL. The default ends this JVM. */
    default void kill() throws IOException {
        Fixture.killThisProcess();
    }
}
