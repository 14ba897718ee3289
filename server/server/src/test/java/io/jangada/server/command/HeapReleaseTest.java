package io.jangada.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HeapReleaseTest {
    private final HeapRelease release = new HeapRelease();

    private long collections;

    /** Returns the number of releases during these checks of five seconds, with this many collections in all. */
    private int releases(int checks, int added) {
        int releases = 0;
        for (int check = 1; check <= checks; check++) {
            releases += release.isDue(collections + (long) check * added / checks) ? 1 : 0;
        }
        collections += added;
        return releases;
    }

    @Test
    void eachBurstIsFollowedByOneRelease() {
        assertThat(releases(50, 50)).as("while busy").isZero();
        assertThat(releases(500, 0)).as("afterwards").isOne();
        assertThat(releases(500, 125)).as("under a light load").isZero();
        assertThat(releases(1, 9)).as("during another burst").isZero();
        assertThat(releases(500, 125)).as("if the light load continues").isOne();
    }
}
