package io.jangada.verify.fuzz;

import java.io.IOException;
import java.util.List;

/** A parser under test. Each implementation has a constructor without parameters, for {@link JazzerEntry}. */
interface FuzzTarget extends AutoCloseable {
    /** Returns valid inputs, from which the fuzzer derives all others. */
    List<byte[]> startInputs() throws Exception;

    /**
     * Parses an input, after repairing its checksums if the format has some. Each exception is a finding, so pass the
     * documented ones to {@link Rejection}.
     *
     * @return false if the parser has rejected the input
     */
    boolean accepts(byte[] input) throws Exception;

    /** Returns the bytes that each input may allocate regardless of its size, such as buffers. */
    default long fixedBytes() {
        return 256 << 10;
    }

    /** Returns the further bytes for each byte of an input. Garbage counts too, including that of Jazzer's hooks. */
    default long bytesPerInputByte() {
        return 1 << 10;
    }

    /** Returns the bytes that have been allocated for inputs so far. The default counts the current thread. */
    default long allocatedBytes() {
        return InputCheck.THREADS.getCurrentThreadAllocatedBytes();
    }

    /** Returns the CPU time that has been used for inputs so far. The default counts the current thread. */
    default long cpuNanos() {
        return InputCheck.THREADS.getCurrentThreadCpuTime();
    }

    /** Returns whether the target looks for findings in the log. Otherwise, the fuzzer runs without a log. */
    default boolean readsLog() {
        return false;
    }

    /** Returns whether this is the address of the target. Jazzer prevents and reports all other connections. */
    default boolean listensOn(String host, int port) {
        return false;
    }

    @Override
    default void close() throws IOException {}
}
