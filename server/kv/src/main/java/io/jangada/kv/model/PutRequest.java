package io.jangada.kv.model;

/**
 * Sets the value of a key.
 *
 * @param prevKv whether the response contains the previous version
 * @param ignoreValue whether the key keeps its current value
 * @param ignoreLease whether the key keeps its current lease
 */
public record PutRequest(Bytes key, Bytes value, long lease, boolean prevKv, boolean ignoreValue, boolean ignoreLease)
        implements KvRequest {}
