package io.jangada.kv.model;

/** Deletes a range of keys, or the single key if {@code rangeEnd} is empty. */
public record DeleteRangeRequest(Bytes key, Bytes rangeEnd, boolean prevKv) implements KvRequest {}
