package io.jangada.backup.store;

import java.io.IOException;
import java.io.OutputStream;

/** An output stream whose subclasses write only arrays. */
public abstract class ArrayOutput extends OutputStream {
    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public abstract void write(byte[] source, int from, int length) throws IOException;
}
