package io.jangada.bench.measure;

import org.jspecify.annotations.Nullable;

/**
 * The work of the language runtimes of some processes.
 *
 * @param allocatedBytes the size of all objects that were created on the heaps
 * @param compilerMillis the time for which JIT compilers ran; null if it is unknown
 */
public record RuntimeWork(long allocatedBytes, @Nullable Long compilerMillis) {

    public RuntimeWork since(RuntimeWork before) {
        return new RuntimeWork(
                allocatedBytes - before.allocatedBytes,
                compilerMillis == null || before.compilerMillis == null
                        ? null
                        : compilerMillis - before.compilerMillis);
    }
}
