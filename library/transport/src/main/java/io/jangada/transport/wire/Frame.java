package io.jangada.transport.wire;

import io.jangada.core.message.Message;

/** A received message and the id of its group. */
public record Frame(long group, Message message) {}
