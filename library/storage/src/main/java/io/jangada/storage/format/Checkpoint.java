package io.jangada.storage.format;

/**
 * The state of a log's checkpoints.
 *
 * @param commitIndex the last entry of the log that a checkpoint names as committed; 0 if there is none
 * @param coversAll whether a checkpoint proves all other records durable
 */
public record Checkpoint(long commitIndex, boolean coversAll) {}
