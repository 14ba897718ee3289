package io.jangada.bench.measure;

import java.io.IOException;
import java.nio.file.Path;

/** A system that can be measured. */
public interface SystemUnderTest {

    /** Returns the name in the report. */
    String title();

    /**
     * Starts three new nodes, measures them and stops them.
     *
     * @param parent a folder on the disk to measure, in which the trial creates its own folder and deletes it
     * @param seconds the duration of each measurement
     * @throws IOException if a node or a command fails, or if the data of the nodes differs at the end
     */
    Trial run(Path parent, int seconds) throws IOException, InterruptedException;
}
