package io.jangada.kv.model;

/**
 * Marks a position in the log at which all members compute a hash of a part of their keys, to compare it. The store
 * does not change.
 *
 * @param from the first key of the part
 * @param maxBytes the size after which the part ends; a member that chose it itself could not be compared with the
 *     others
 */
public record StateMarkRequest(Bytes from, long maxBytes) implements KvRequest {}
