package io.jangada.server.data;

import io.jangada.backup.store.ArrayOutput;
import java.io.IOException;
import java.io.PrintStream;

/** The standard output as the target of a backup. Unlike {@code System.out}, it throws if a write fails. */
final class BackupOutput extends ArrayOutput {
    private final PrintStream out;
    private long bytes;

    BackupOutput(PrintStream out) {
        this.out = out;
    }

    /** Returns the number of bytes written. */
    long bytes() {
        return bytes;
    }

    @Override
    public void write(byte[] source, int from, int length) throws IOException {
        out.write(source, from, length);
        if (out.checkError()) {
            throw new IOException("cannot write to standard output: its reader has ended, or its disk is full."
                    + " Discard the output");
        }
        bytes += length;
    }
}
