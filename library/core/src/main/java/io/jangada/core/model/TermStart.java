package io.jangada.core.model;

/** The first index of a run of entries with the same term. */
public record TermStart(long index, long term) {}
