package io.jangada.server.observe;

import io.jangada.api.internal.SafeText;
import java.io.PrintWriter;
import java.io.Writer;
import org.jspecify.annotations.Nullable;

/**
 * A writer on which {@code println} prints exactly one line, {@linkplain SafeText escaped} except for leading tabs.
 * This includes the messages in a stack trace. The other methods write unchanged text, so pass them only the program's
 * own.
 */
public class SafeLines extends PrintWriter {

    /** Creates a writer that flushes after each line. */
    public SafeLines(Writer out) {
        super(out, true);
    }

    /** Returns this writer if it escapes lines, otherwise one that writes to it. */
    public static PrintWriter of(PrintWriter out) {
        return out instanceof SafeLines ? out : new SafeLines(out);
    }

    @Override
    public final void println(@Nullable String line) {
        String text = String.valueOf(line);
        int indent = 0;
        while (indent < text.length() && text.charAt(indent) == '\t') {
            indent++;
        }
        super.println(text.substring(0, indent) + SafeText.escape(text.substring(indent)));
    }

    @Override
    public final void println(@Nullable Object line) {
        println(String.valueOf(line));
    }
}
