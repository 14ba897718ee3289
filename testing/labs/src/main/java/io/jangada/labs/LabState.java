package io.jangada.labs;

/** The result of {@link LabRaft#getState}. */
public record LabState(long term, boolean isLeader) {}
