package io.jangada.bench.group;

/** The parts of a comparison that can be selected. */
enum Part {
    CLOSED,
    OPEN,
    PUT,
    RANGE,
    TXN
}
