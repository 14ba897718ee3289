package io.jangada.kv.model;

/**
 * An operation of a transaction for which the client set no request. It is rejected with {@link KvError#KEY_NOT_FOUND}.
 */
public record EmptyRequest() implements KvRequest {}
