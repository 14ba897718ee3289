package io.jangada.testkit.lab;

/** The result of {@link LabRaft#getState}. */
public record LabState(long term, boolean isLeader) {}
