package io.jangada.kv;

import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.mvcc.SnapshotWriter;
import io.jangada.kv.mvcc.View;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of a store at one applied index. The engine keeps this state until the object is closed. */
final class StoreSnapshot implements StateSnapshot {
    private final View view;
    private final Engine engine;
    private final Engine.@Nullable Capture capture;

    /** Call this on the applying thread, after everything that the view shows was written to the engine. */
    StoreSnapshot(View view, Engine engine) {
        this.view = view;
        this.engine = engine;
        this.capture = engine.capture().orElse(null);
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
        return view.meta().matches(captured) ? files : List.of();
    }

    /**
     * Also flushes the engine: once the snapshot exists, the log may be compacted up to this state, so a restart must
     * not need those entries.
     */
    @Override
    public void writeTo(OutputStream out) throws IOException {
        engine.flush();
        SnapshotWriter.write(view, out);
    }

    @Override
    public void close() {
        try (view) {
            if (capture != null) {
                capture.close();
            }
        }
    }
}
