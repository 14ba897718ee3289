package io.jangada.cli.output;

import io.jangada.backup.read.ReplayReport;
import io.jangada.server.etcdfile.Progress;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Prints progress and warnings. A step gets a line every two seconds and one at its end. */
public final class ProgressLines implements Progress, ReplayReport {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PrintWriter out;
    private long printedNanos = System.nanoTime();

    public ProgressLines(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void report(String step, long done, long total) {
        long now = System.nanoTime();
        if (done == total || now - printedNanos >= PAUSE_NANOS) {
            printedNanos = now;
            out.println(step + ": " + 100 * done / total + "%");
            out.flush();
        }
    }

    @Override
    public void progress(String step, long done, long total) {
        report(step, done, total);
    }

    @Override
    public void warn(String warning) {
        warn(List.of(warning));
    }

    public void warn(List<String> warnings) {
        warnings.forEach(warning -> out.println("Warning: " + warning));
        out.flush();
    }
}
