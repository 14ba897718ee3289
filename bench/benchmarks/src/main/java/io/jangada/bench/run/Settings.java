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
public record Settings(Duration time, Duration warmUp, Path folder) {
    public int seconds() {
        return (int) time.toSeconds();
    }

    public int warmUpSeconds() {
        return (int) warmUp.toSeconds();
    }

    /** Returns the full size of some data, or a tenth of it if a measurement takes 2 s, or a hundredth with 1 s. */
    public int scaled(int size) {
        return switch (seconds()) {
            case 0, 1 -> size / 100;
            case 2 -> size / 10;
            default -> size;
        };
    }
}
