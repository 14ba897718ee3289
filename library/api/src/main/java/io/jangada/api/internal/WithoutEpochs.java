package io.jangada.api.internal;

/** Marks a state machine whose indexes continue after a restore or a recovery. It raises its own numbers. */
public interface WithoutEpochs {}
