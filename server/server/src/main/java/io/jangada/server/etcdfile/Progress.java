package io.jangada.server.etcdfile;

/** Receives the progress of work on a large file. */
@FunctionalInterface
public interface Progress {
    Progress NONE = (step, done, total) -> {};

    /**
     * Reports the finished part of a step. It is called often, so it must be fast.
     *
     * @param step the current work, such as "Checking the file"
     * @param done the finished part, in the unit of {@code total}. Both are equal only at the end of the step
     */
    void report(String step, long done, long total);
}
