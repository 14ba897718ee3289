package io.jangada.cli.bench;

import java.time.Duration;
import org.HdrHistogram.Histogram;

/**
 * The result of a measurement.
 *
 * @param delays the delay of each received event in nanoseconds
 * @param expected the number of events of all watches
 * @param misplaced the number of events that were received twice, too late or after a gap
 * @param duration from the first measured update to the last event
 * @param clientCpu the CPU time of this process in that time
 */
public record WatchResult(Histogram delays, long expected, long misplaced, Duration duration, Duration clientCpu) {}
