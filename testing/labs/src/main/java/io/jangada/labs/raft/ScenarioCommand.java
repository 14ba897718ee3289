package io.jangada.labs.raft;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A command of the scenarios: a number or a text. */
sealed interface ScenarioCommand {
    record Count(long value) implements ScenarioCommand {
        @Override
        public byte[] bytes() {
            return ByteBuffer.allocate(1 + Long.BYTES)
                    .put((byte) 'n')
                    .putLong(value)
                    .array();
        }
    }

    record Text(String value) implements ScenarioCommand {
        @Override
        public byte[] bytes() {
            return ("t" + value).getBytes(StandardCharsets.UTF_8);
        }
    }

    byte[] bytes();

    static ScenarioCommand of(long value) {
        return new Count(value);
    }

    static ScenarioCommand of(byte[] bytes) {
        return bytes[0] == 'n'
                ? new Count(ByteBuffer.wrap(bytes).getLong(1))
                : new Text(new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8));
    }
}
