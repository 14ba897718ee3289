package io.jangada.server.observe;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.rolling.RollingPolicy;
import ch.qos.logback.core.rolling.TriggeringPolicyBase;
import ch.qos.logback.core.rolling.helper.CompressionMode;
import io.jangada.server.config.LogRotation;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rotates the file of Logback's rolling appender. None of Logback's policies limits both the number and the age of
 * backups. A separate thread compresses and deletes them, so that the queued lines wait only for a rename.
 */
final class LogRollover extends TriggeringPolicyBase<ILoggingEvent> implements RollingPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(LogRollover.class);

    private final String file;
    private final long maxBytes;
    private final LogBackups backups;
    private final ScheduledThreadPoolExecutor cleaner = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "jangada-log-backups");
        thread.setDaemon(true);
        return thread;
    });

    /** The file size that causes the next rotation. The appender holds a lock while it uses this policy. */
    private long nextBytes;

    LogRollover(String file, LogRotation limits) {
        this.file = file;
        this.maxBytes = limits.maxBytes();
        this.nextBytes = maxBytes;
        this.backups = new LogBackups(Path.of(file), limits);
    }

    @Override
    public void start() {
        super.start();
        cleaner.scheduleWithFixedDelay(this::cleanUp, 0, 1, TimeUnit.HOURS);
    }

    @Override
    public boolean isTriggeringEvent(File active, ILoggingEvent event) {
        return isStarted() && active.length() >= nextBytes;
    }

    @Override
    public void rollover() {
        try {
            backups.add(Instant.now());
            nextBytes = maxBytes;
            cleaner.execute(this::cleanUp);
        } catch (IOException e) {
            // Otherwise the warning would cause the next attempt.
            nextBytes += maxBytes;
            cleaner.execute(() -> LOG.warn(
                    "cannot rotate the log {}: {}. Permit this user to write to its folder", file, e.toString()));
        }
    }

    private void cleanUp() {
        try {
            backups.cleanUp(Instant.now());
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "cannot compress or delete the backups of the log {}: {}. Check the permissions and the free space"
                            + " of its folder",
                    file,
                    e.toString());
        }
    }

    @Override
    public String getActiveFileName() {
        return file;
    }

    @Override
    public CompressionMode getCompressionMode() {
        return CompressionMode.NONE;
    }

    @Override
    public void setParent(FileAppender<?> appender) {
        // The name of the file is all that this policy needs.
    }

    @Override
    public void stop() {
        super.stop();
        cleaner.shutdown();
    }
}
