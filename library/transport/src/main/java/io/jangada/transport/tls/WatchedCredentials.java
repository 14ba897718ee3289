package io.jangada.transport.tls;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The credentials in files, which it reads again after they have changed. New connections use the new credentials, and
 * listeners check the open ones again.
 *
 * <p>Changed files are used when their content has stayed the same from one check to the next, so that a file is not
 * read while it is being written. If they cannot be used, or would replace valid certificates by ones that are not
 * valid at this time, the previous credentials stay, and the reason is logged. Thread-safe.
 */
final class WatchedCredentials implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedCredentials.class);
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration WARNING_TIME = Duration.ofDays(30);
    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private final String use;
    private final TlsFiles files;
    private final Parser parser;
    private final Supplier<Instant> clock;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final ScheduledThreadPoolExecutor timer;
    private volatile TlsCredentials current;

    /** The files at the last check, whether they could be used or not. */
    private TlsFileContents seen;

    /** The content of the changed files, until its certificates are valid. */
    private @Nullable TlsCredentials next;

    private boolean changed;
    private String lastProblem = "";
    private @Nullable Instant warned;

    /** Turns the content of the files into credentials. */
    interface Parser {
        TlsCredentials parse(TlsFileContents files) throws IOException;
    }

    private WatchedCredentials(String use, TlsFiles files, Parser parser, Supplier<Instant> clock) throws IOException {
        this.parser = parser;
        this.use = use;
        this.files = files;
        this.clock = clock;
        this.seen = TlsFileContents.read(files);
        this.current = parser.parse(seen);
        this.timer = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "jangada-tls-files");
            thread.setDaemon(true);
            return thread;
        });
        warnOfExpiry();
    }

    /**
     * Reads the files and checks them twice per second.
     *
     * @param use the connections that use them, for log lines, such as "peers"
     * @throws IOException if a file cannot be used. The message contains its path, the reason and what to do
     */
    static WatchedCredentials open(String use, TlsFiles files) throws IOException {
        return start(use, files, TlsCredentials::of);
    }

    /** Opens files of another format, as {@link #open(String, TlsFiles)} does. */
    static WatchedCredentials start(String use, TlsFiles files, Parser parser) throws IOException {
        WatchedCredentials opened = new WatchedCredentials(use, files, parser, Instant::now);
        long millis = INTERVAL.toMillis();
        opened.timer.scheduleWithFixedDelay(opened::check, millis, millis, TimeUnit.MILLISECONDS);
        return opened;
    }

    /** Opens the files without regular checks, for tests that call {@link #check}. */
    static WatchedCredentials open(String use, TlsFiles files, Supplier<Instant> clock) throws IOException {
        return new WatchedCredentials(use, files, TlsCredentials::of, clock);
    }

    /** Returns the credentials for the next connection. */
    TlsCredentials current() {
        return current;
    }

    /** Adds an action that runs after each change of the credentials. It must be fast. */
    void onChange(Runnable action) {
        listeners.add(action);
    }

    /** Reads the files and uses them if they have changed. */
    synchronized void check() {
        try {
            TlsFileContents found = TlsFileContents.read(files);
            if (!found.sameAs(seen)) {
                seen = found;
                changed = true;
                next = null;
            } else if (changed) {
                changed = false;
                next = parser.parse(found);
            }
            if (next != null) {
                useIfValid(next);
            }
            warnOfExpiry();
        } catch (IOException | RuntimeException e) {
            report(String.valueOf(e.getMessage()));
        }
    }

    private void useIfValid(TlsCredentials found) {
        Instant now = clock.get();
        String problem = found.problemAt(now);
        if (problem != null && current.problemAt(now) == null) {
            report(problem);
            return;
        }
        current = found;
        next = null;
        lastProblem = "";
        warned = null;
        LOG.info(
                "read the changed TLS files for {}; new connections use {}",
                use,
                found.isSecret()
                        ? "each secret in " + files.key() + ", which has "
                                + found.chain().size()
                        : CertificateText.describe(found.chain().get(0)) + ", which is valid until "
                                + found.earliestExpiry());
        listeners.forEach(Runnable::run);
    }

    private void report(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            LOG.error("the changed TLS files for {} are not used, and the previous ones stay in use: {}", use, problem);
        }
    }

    private void warnOfExpiry() {
        Instant now = clock.get();
        if (warned != null && now.isBefore(warned.plus(WARNING_INTERVAL))) {
            return;
        }
        warned = now;
        for (X509Certificate certificate : current.all()) {
            Instant end = certificate.getNotAfter().toInstant();
            if (end.isBefore(now.plus(WARNING_TIME))) {
                LOG.warn(
                        "the {} for {} {} on {}. Replace it in {}; no restart is needed",
                        CertificateText.describe(certificate),
                        use,
                        end.isBefore(now) ? "has expired" : "expires",
                        end,
                        current.chain().contains(certificate) ? files.certificates() : files.authorities());
            }
        }
    }

    /** Stops checking the files. */
    @Override
    public void close() {
        timer.shutdownNow();
    }
}
