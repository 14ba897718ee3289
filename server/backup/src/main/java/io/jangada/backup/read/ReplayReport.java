package io.jangada.backup.read;

/** Receives the progress and the warnings of long work on an archive. */
public interface ReplayReport {
    /** Is called often. The two numbers are equal only at the end of the step. */
    void progress(String step, long done, long total);

    void warn(String warning);
}
