package io.jangada.verify.clients;

import java.util.List;

/** The calls that {@link CountingWorker} makes through one of the clients of etcd. */
interface TestedClient extends AutoCloseable {
    /** Puts a value if the key has this version, in one transaction, and returns whether it had. */
    boolean putAtVersion(String key, long version, String value) throws Exception;

    String get(String key) throws Exception;

    /** Starts to watch a key. */
    void watch(String key) throws Exception;

    /** Returns the values that the watch has reported so far, in this order. */
    List<String> watched();

    /**
     * Creates keys that exist only as long as the client renews their leases: a put with a lease, and a lock and a won
     * election if the client supports them.
     *
     * @param name part of the names of all keys
     * @return the keys
     */
    List<String> hold(String name, int ttlSeconds) throws Exception;

    @Override
    void close();
}
