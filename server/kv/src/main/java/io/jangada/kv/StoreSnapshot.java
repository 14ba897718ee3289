package io.jangada.kv;

import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.mvcc.Meta;
import io.jangada.kv.mvcc.StateWriter;
import io.jangada.kv.mvcc.View;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of a store at one applied index. The engine keeps this state until the object is closed. */
final class StoreSnapshot implements StateSnapshot {
    private final Meta meta;
    private final Engine engine;
    private final Engine.@Nullable Capture capture;

    /** Null after the files have replaced it. */
    private @Nullable View view;

    /** Call this on the applying thread, after everything that the view shows was written to the engine. */
    StoreSnapshot(View view, Engine engine) {
        this.view = view;
        this.meta = view.meta();
        this.engine = engine;
        this.capture = engine.capture().orElse(null);
    }

    @Override
    public boolean isFrozen() {
        return true;
    }

    /**
     * Returns the engine's files, or an empty list if the engine has none or if the files already contain later
     * commands. The state is then written as a stream.
     */
    @Override
    public List<StateFile> files() throws IOException {
        Engine.Capture captured = capture;
        if (captured == null) {
            return List.of();
        }
        List<StateFile> files = captured.files();
        if (!meta.matches(captured)) {
            return List.of();
        }
        // Storing the files takes long. Meanwhile, the view would keep the space of deleted data.
        closeView();
        return files;
    }

    /**
     * Also flushes the engine: once the snapshot exists, the log may be compacted up to this state, so a restart must
     * not need those entries.
     */
    @Override
    public void writeTo(OutputStream out) throws IOException {
        View state = view;
        if (state == null) {
            throw new IllegalStateException("this snapshot is closed or has returned its files, so it has no stream");
        }
        engine.flush();
        StateWriter.write(state, out);
    }

    @Override
    public void close() {
        try {
            if (capture != null) {
                capture.close();
            }
        } finally {
            closeView();
        }
    }

    private void closeView() {
        if (view != null) {
            view.close();
            view = null;
        }
    }
}
