package io.jangada.node;

/** The observers and the metrics listeners of a node, to which its loop and its workers report. Thread-safe. */
record Monitor(Observers observers, Meters meters) {}
