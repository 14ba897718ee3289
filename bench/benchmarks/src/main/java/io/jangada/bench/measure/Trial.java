package io.jangada.bench.measure;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The measurements of three new nodes, from their start to their end.
 *
 * @param settings the version and all settings that matter for the speed
 * @param steps the results of the loads, in their order
 * @param syncsPerCommand the system calls of all nodes that made files durable, for each command with one in progress;
 *     null if they could not be counted
 * @param peakMebibytes the sum of the largest memory of each node
 * @param commandBytes the size of all commands
 * @param diskBytes the size of all files of all nodes at the end
 * @param writtenBytes the bytes that all nodes have written to the disk
 */
public record Trial(
        String settings,
        Map<Step, Measured> steps,
        @Nullable Double syncsPerCommand,
        long peakMebibytes,
        long commandBytes,
        long diskBytes,
        long writtenBytes) {}
