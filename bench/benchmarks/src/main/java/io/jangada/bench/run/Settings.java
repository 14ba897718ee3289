package io.jangada.bench.run;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings for one run of a load on one system.
 *
 * @param time the duration of each measurement
 * @param warmUp the duration of the load that precedes the first measurement; may be zero
 * @param folder an empty folder on the disk to measure, which the runner deletes afterwards
 */
public record Settings(Duration time, Duration warmUp, Path folder) {}
