package io.jangada.testkit.conformance;

import io.jangada.api.ClusterId;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.NodeId;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.disk.Disk;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Fixtures for the stores of Jangada, and a way to change single methods of a port. */
final class OwnParts {
    private static final LogIdentity OWNER = new LogIdentity(new ClusterId(1), NodeId.of(1));
    private static final LogOptions SMALL =
            LogOptions.DEFAULT.withSegmentBytes(64 << 10).withWriteBufferBytes(8 << 10);

    private OwnParts() {}

    interface Opener<S> {
        S open(Disk disk) throws IOException;
    }

    /** The replacement of a method. Its result is ignored if the method has none. */
    interface Replacement {
        @Nullable
        Object call(Object[] arguments, Callable<Object> original) throws Exception;
    }

    static SegmentedLog log(Disk disk) throws IOException {
        return SegmentedLog.open(
                disk,
                OWNER,
                disk instanceof SimDisk ? SMALL.deterministic(SMALL.folderIds().getAsLong()) : SMALL);
    }

    static SnapshotStore snapshots(Disk disk) throws IOException {
        SegmentedLog log = log(disk);
        return replace(
                SnapshotStore.class,
                SnapshotFiles.open(log, SnapshotOptions.DEFAULT),
                "close",
                (arguments, original) -> {
                    try (log) {
                        return original.call();
                    }
                });
    }

    /** Returns a fixture whose disks lose all unsynced data in a power failure. */
    static <S extends AutoCloseable> StoreFixture<S> onSimulatedDisks(Opener<S> opener) {
        Map<Path, SimDisk> disks = new ConcurrentHashMap<>();
        return new StoreFixture<>() {
            @Override
            public S open(Path folder) throws IOException {
                return opener.open(diskOf(folder));
            }

            @Override
            public void failPower(Path folder) {
                diskOf(folder).crash(Survival.NOTHING);
            }

            private SimDisk diskOf(Path folder) {
                return disks.computeIfAbsent(folder, path -> new SimDisk(path.toString()));
            }
        };
    }

    static <P> P replace(Class<P> port, P real, String name, Replacement replacement) {
        return port.cast(Proxy.newProxyInstance(
                port.getClassLoader(), new Class<?>[] {port}, (proxy, method, arguments) -> {
                    Callable<Object> original = () -> method.invoke(real, arguments);
                    try {
                        return method.getName().equals(name) ? replacement.call(arguments, original) : original.call();
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }
}
