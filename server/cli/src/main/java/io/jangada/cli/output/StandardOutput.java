package io.jangada.cli.output;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.SafeText;
import io.jangada.server.observe.SafeLines;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Standard output for text and for keys and values, which are bytes.
 *
 * <p>A pipe or file gets keys and values unchanged, as from etcdctl. If the character set of the locale is not UTF-8,
 * those that are text in it are converted. A terminal gets them {@linkplain SafeText escaped}.
 */
public final class StandardOutput extends SafeLines {
    private static final byte[] LINE_END = System.lineSeparator().getBytes(StandardCharsets.US_ASCII);

    private final OutputStream stream;
    private final Charset charset;
    private final boolean terminal;

    public StandardOutput(OutputStream stream, Charset charset, boolean terminal) {
        super(new OutputStreamWriter(stream, charset));
        this.stream = stream;
        this.charset = charset;
        this.terminal = terminal;
    }

    /**
     * Returns whether the standard output of this process is a terminal. The start script reports that, because
     * {@link System#console} also depends on the standard input. A batch file of Windows cannot find it out, and passes
     * {@code console}.
     */
    public static boolean isTerminal() {
        String reported = System.getProperty("jangada.terminal", "false");
        return reported.equals("console")
                ? Optional.ofNullable(System.console()).isPresent()
                : Boolean.parseBoolean(reported);
    }

    /** Prints a key and a line end. */
    public static void printKey(PrintWriter out, ByteString key) {
        printBytes(out, key, "");
    }

    /** Prints a value and a line end. A terminal also gets its line feeds and tabs unchanged. */
    public static void printValue(PrintWriter out, ByteString value) {
        printBytes(out, value, "\n\t");
    }

    /** Writers of other classes, which tests use, receive the bytes as text. */
    private static void printBytes(PrintWriter out, ByteString bytes, String allowedControls) {
        if (!(out instanceof StandardOutput standard)) {
            out.print(bytes.toStringUtf8());
            out.println();
        } else if (standard.terminal) {
            standard.printEscaped(bytes, allowedControls);
        } else {
            standard.printUnchanged(bytes);
        }
    }

    /** Prints each byte that is not part of UTF-8 text as {@code \xNN}. */
    private void printEscaped(ByteString bytes, String allowedControls) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer rest = bytes.asReadOnlyByteBuffer();
        CharBuffer text = CharBuffer.allocate(bytes.size());
        StringBuilder line = new StringBuilder();
        while (rest.hasRemaining()) {
            CoderResult result = decoder.decode(rest, text.clear(), true);
            text.flip().codePoints().forEach(character -> {
                String plain = Character.toString(character);
                line.append(allowedControls.contains(plain) ? plain : SafeText.escape(plain));
            });
            if (result.isError()) {
                line.append("\\x").append(HexFormat.of().toHexDigits(rest.get()));
            }
        }
        print(line);
        println();
    }

    /** Flushes and returns whether writing has failed, for example because the reader of a pipe has ended. */
    @Override
    public boolean checkError() {
        return super.checkError() || (stream instanceof PrintStream printed && printed.checkError());
    }

    private void printUnchanged(ByteString bytes) {
        flush();
        try {
            if (isConvertible(bytes)) {
                stream.write(bytes.toStringUtf8().getBytes(charset));
            } else {
                bytes.writeTo(stream);
            }
            stream.write(LINE_END);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write to standard output: " + e.getMessage(), e);
        }
    }

    private boolean isConvertible(ByteString bytes) {
        return !charset.equals(StandardCharsets.UTF_8)
                && bytes.isValidUtf8()
                && charset.newEncoder().canEncode(bytes.toStringUtf8());
    }
}
