package io.jangada.node.disk;

import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.FileStamp;
import io.jangada.api.internal.SnapshotCalls;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot of a state machine as a store gets it. It fails if its content may be incomplete or from another index.
 */
public final class GuardedState implements StateSnapshot {
    private final StateSnapshot state;
    private final boolean shares;
    private final BooleanSupplier abandoned;
    private @Nullable List<GuardedFile> listed;

    /**
     * Guards a state.
     *
     * @param shares whether the store may link the files. Otherwise they have no path, so the store copies them
     * @param abandoned true if the node is being closed, which must not wait for a large state
     */
    public GuardedState(StateSnapshot state, boolean shares, BooleanSupplier abandoned) {
        this.state = state;
        this.shares = shares;
        this.abandoned = abandoned;
    }

    /** Names the method of the state that has thrown its cause. */
    public static final class CallFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CallFailedException(String method, Throwable cause) {
            super("StateSnapshot." + method + " failed with " + cause, cause);
        }
    }

    private void requireNotAbandoned() throws IOException {
        if (abandoned.getAsBoolean()) {
            throw new IOException("the node is being closed");
        }
    }

    @Override
    public boolean isFrozen() {
        return SnapshotCalls.isFrozen(state);
    }

    @Override
    public List<StateFile> files() throws IOException {
        requireNotAbandoned();
        List<GuardedFile> files = list();
        listed = files;
        return List.copyOf(files);
    }

    /** Returns whether the store has asked for files of the state machine that it may not link. */
    boolean copiesOwnFiles() {
        return listed != null && listed.stream().anyMatch(GuardedFile::isOwnFile);
    }

    private List<GuardedFile> list() {
        try {
            List<GuardedFile> files = new ArrayList<>();
            for (StateFile file : state.files()) {
                Path path = shares ? null : file.path().orElse(null);
                files.add(new GuardedFile(this, file, path == null ? null : FileStamp.of(path)));
            }
            return files;
        } catch (Throwable e) {
            throw new CallFailedException("files", e);
        }
    }

    @Override
    public void writeTo(OutputStream target) throws IOException {
        Content content = new Content(target);
        try {
            state.writeTo(content);
        } catch (Throwable e) {
            content.requireComplete();
            throw new CallFailedException("writeTo", e);
        }
        // A PrintStream hides the exceptions of its stream.
        content.requireComplete();
    }

    @Override
    public void close() {
        try {
            state.close();
        } catch (Throwable e) {
            throw new CallFailedException("close", e);
        }
    }

    private final class Content extends FilterOutputStream {
        private final byte[] single = new byte[1];
        private @Nullable Throwable failure;

        Content(OutputStream target) {
            super(target);
        }

        @Override
        public void write(int value) throws IOException {
            single[0] = (byte) value;
            write(single, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            requireComplete();
            try {
                requireNotAbandoned();
                out.write(bytes, from, length);
            } catch (IOException | RuntimeException | Error e) {
                failure = e;
                throw e;
            }
        }

        void requireComplete() throws IOException {
            if (failure != null) {
                throw new IOException(failure.getMessage(), failure);
            }
        }
    }

    private record GuardedFile(
            GuardedState owner, StateFile file, @Nullable FileStamp stamp) implements StateFile {
        boolean isOwnFile() {
            Path folder = stamp == null ? null : stamp.file().toAbsolutePath().getParent();
            return folder != null && !SnapshotCalls.isWorkFolder(String.valueOf(folder.getFileName()));
        }

        @Override
        public String name() {
            return file.name();
        }

        @Override
        public long sizeBytes() throws IOException {
            owner.requireNotAbandoned();
            return file.sizeBytes();
        }

        @Override
        public InputStream open() throws IOException {
            return new FilterInputStream(file.open()) {
                @Override
                public int read(byte[] target, int from, int length) throws IOException {
                    owner.requireNotAbandoned();
                    return in.read(target, from, length);
                }

                @Override
                public void close() throws IOException {
                    in.close();
                    if (stamp != null) {
                        stamp.requireUnchanged();
                    }
                }
            };
        }

        @Override
        public Optional<Path> path() {
            return owner.shares ? file.path() : Optional.empty();
        }

        @Override
        public boolean needsDigest() {
            return file.needsDigest();
        }
    }
}
