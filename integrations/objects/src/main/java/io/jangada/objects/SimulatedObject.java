package io.jangada.objects;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.objects.json.JsonOut;
import io.jangada.session.SessionCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A replicated object for the testkit, which compares the fields that are not transient. */
final class SimulatedObject<S> implements StateMachine<byte[]> {
    private static final ObjectMapper TREES = new ObjectMapper(JsonOut.newFactory());

    final transient ObjectMachine<S> machine;
    final List<Object> stored = new ArrayList<>();

    SimulatedObject(ObjectModel<S> model) {
        this.machine = new ObjectMachine<>(model);
        machine.apply(0, 0, model.enableCommand());
        batchApplied(0);
    }

    @Override
    public byte[] apply(long index, long term, byte[] command) {
        // Advances the time of the sessions, so that each entry takes a second.
        machine.sessions.apply(index, term, SessionCommand.close(1, index * 1_000));
        byte[] reply = machine.apply(index, term, command);
        if (RequestCodec.kindOf(reply) == ObjectReplies.REJECTED) {
            throw ObjectReplies.exceptionOf(reply);
        }
        // Java omits the message and the stack of a frequent exception.
        return RequestCodec.kindOf(reply) == ObjectReplies.FAILED
                ? Arrays.copyOf(reply, RequestCodec.HEADER_BYTES)
                : reply;
    }

    @Override
    public void batchApplied(long index) {
        stored.clear();
        try {
            stored.add(TREES.readValue(machine.bytes(ObjectModel.MAX_STATE_BYTES), Object.class));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        machine.events.oldest(Integer.MAX_VALUE).forEach(event -> stored.add(event.getValue()));
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return machine.snapshot();
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        machine.restore(index, term, state);
        batchApplied(index);
    }
}
