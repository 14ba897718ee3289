package io.jangada.coordination;

/** Work that runs on one instance. See {@link Coordination#runOnOne}. */
@FunctionalInterface
public interface SingletonJob {
    /**
     * Does the work. Return soon after an interrupt, because another instance is about to continue.
     *
     * @param token the fencing token, which is greater than that of each earlier run
     */
    void run(long token) throws Exception;
}
