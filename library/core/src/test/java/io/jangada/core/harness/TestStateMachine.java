package io.jangada.core.harness;

import io.jangada.core.model.Entry;

/** A deterministic state machine in memory. */
public interface TestStateMachine {
    void apply(Entry entry);

    /** Returns the whole state, which is also the content of a snapshot. */
    byte[] content();

    void restore(byte[] content);
}
