package io.jangada.labs.trace;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes a run as a space-time diagram, in one HTML file that needs no other files and no network.
 * {@code testing/labs/trace.md} explains how to read it.
 */
public final class TracePage {
    /** A line of the template to be replaced by another resource file. */
    private static final String INCLUDE = "<!-- include ";

    private static final String END = " -->";

    /** The line of the template to be replaced by the run. */
    private static final String RUN = "<!-- run -->";

    private TracePage() {}

    /**
     * Writes the page of this run to a file, and replaces its previous content.
     *
     * @throws IOException if the file cannot be written
     */
    public static void write(Path file, TraceRun run) throws IOException {
        try (Writer out = Files.newBufferedWriter(file, StandardCharsets.UTF_8)) {
            write(out, run);
        }
    }

    /**
     * Writes the page of this run. The writer must encode as UTF-8; it is not closed.
     *
     * @throws IOException if the writer fails
     */
    public static void write(Writer out, TraceRun run) throws IOException {
        // Only whole lines of the template are replaced, so that the run and the scripts cannot contain a placeholder.
        try (BufferedReader template = resource("page.html")) {
            for (String line = template.readLine(); line != null; line = template.readLine()) {
                String mark = line.strip();
                if (mark.equals(RUN)) {
                    RunJson.write(out, run);
                } else if (mark.startsWith(INCLUDE) && mark.endsWith(END)) {
                    copy(out, mark.substring(INCLUDE.length(), mark.length() - END.length()));
                } else {
                    out.write(line);
                    out.write('\n');
                }
            }
        }
    }

    private static void copy(Writer out, String name) throws IOException {
        try (BufferedReader part = resource(name)) {
            part.transferTo(out);
        }
    }

    private static BufferedReader resource(String name) {
        InputStream in = TracePage.class.getResourceAsStream(name);
        if (in == null) {
            throw new IllegalStateException(
                    "cannot write the trace page: the jar lacks the resource " + name + "; build it again");
        }
        return new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    }
}
