package io.jangada.kv.model;

/**
 * Raises an alarm or disarms it. An alarm that is already raised keeps its detail. To disarm an alarm, only its member
 * and type matter.
 */
public record AlarmChangeRequest(boolean raise, Alarm alarm) implements KvRequest {}
