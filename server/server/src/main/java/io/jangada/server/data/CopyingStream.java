package io.jangada.server.data;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** An input stream that also writes all bytes that are read from it to an output stream. */
final class CopyingStream extends FilterInputStream {
    private final OutputStream copy;

    CopyingStream(InputStream source, OutputStream copy) {
        super(source);
        this.copy = copy;
    }

    @Override
    public int read() throws IOException {
        int value = super.read();
        if (value >= 0) {
            write(new byte[] {(byte) value}, 0, 1);
        }
        return value;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        int count = super.read(target, from, length);
        if (count > 0) {
            write(target, from, count);
        }
        return count;
    }

    private void write(byte[] bytes, int from, int length) throws WriteException {
        try {
            copy.write(bytes, from, length);
        } catch (IOException e) {
            throw new WriteException(e);
        }
    }

    /** Thrown if the copy cannot be written, so that the error does not blame the source. */
    static final class WriteException extends IOException {
        private static final long serialVersionUID = 1L;

        WriteException(IOException cause) {
            super(String.valueOf(cause.getMessage()).replaceFirst("^(?!cannot)", "cannot write the backup: "), cause);
        }
    }

    @Override
    public long skip(long count) throws IOException {
        throw new IOException("skip is not supported, because skipped bytes would not be copied");
    }

    @Override
    public boolean markSupported() {
        return false;
    }
}
