package io.jangada.contract;

import static io.jangada.rig.Outcomes.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A list of words with snapshots. Each command appends a word, and returns all words. */
class WordList implements StateMachine<String> {
    /** The calls of {@code apply} on this object, without the commands in a restored snapshot. */
    final List<String> applied = new CopyOnWriteArrayList<>();

    private volatile String text = "";

    String text() {
        return text;
    }

    @Override
    public String apply(long index, long term, byte[] command) {
        String word = new String(command, UTF_8);
        applied.add(word);
        text = (text + " " + word).strip();
        return text;
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(StateSnapshot.of(bytes(text)));
    }

    @Override
    public void restore(long index, long term, InputStream snapshot) throws IOException {
        text = new String(snapshot.readAllBytes(), UTF_8);
    }
}
