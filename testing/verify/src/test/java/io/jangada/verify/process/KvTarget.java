package io.jangada.verify.process;

import java.util.List;

/** A running cluster that provides the etcd v3 API. Closing it stops its processes. */
public interface KvTarget extends AutoCloseable {
    /** Returns the client address of each member as {@code host:port}. */
    List<String> endpoints();

    @Override
    void close();
}
