package io.jangada.verify.golden;

/** The server that a test runs against. */
enum Target {
    ETCD,
    JANGADA
}
