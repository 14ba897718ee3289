package io.jangada.kv.engine;

/** An immutable view of an engine at one moment. Thread-safe. Close it before the engine. */
public interface Snapshot extends Keyspace, AutoCloseable {

    @Override
    void close();
}
