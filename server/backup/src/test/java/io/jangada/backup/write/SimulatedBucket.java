package io.jangada.backup.write;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import io.jangada.backup.write.SimulatedHistory.Step;
import io.jangada.kv.model.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.SequenceInputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An object store in virtual time. Other events happen during its calls. As a store, it is the view of a command. */
class SimulatedBucket implements ObjectStore {
    /** The behavior of the store for one member. */
    enum Service {
        NORMAL,
        UNREACHABLE,
        FULL,
        SLOW,
        LOSES_ANSWERS,
        WRITES_LATE,
        DROPS_WRITES,
        LISTS_LATE
    }

    /** An object, with the newest change that its name includes. */
    record Stored(Bytes content, Step step, SimulatedCluster writer, long millis) {
        byte[] bytes() {
            return content.array();
        }
    }

    final NavigableMap<String, Stored> objects = new TreeMap<>();

    /** The names of the objects whose next download breaks. */
    final Set<String> breaking = new HashSet<>();

    /** The time of the first full backup in each timeline. */
    final Map<String, Long> firstFullMillis = new HashMap<>();

    /** True if a write has arrived after the loss of its cluster, and so after a restore. */
    boolean wroteAfterLoss;

    private final ArchiveSimulation world;

    SimulatedBucket(ArchiveSimulation world) {
        this.world = world;
    }

    @Override
    public boolean create(String name, ObjectContent content) {
        throw new AssertionError("a restore writes: " + name);
    }

    @Override
    public void delete(String name) {
        throw new AssertionError("a restore deletes: " + name);
    }

    @Override
    public @Nullable InputStream read(String name) {
        Stored stored = objects.get(name);
        if (stored == null || !breaking.remove(name)) {
            return stored == null ? null : new ByteArrayInputStream(stored.bytes());
        }
        // An unconnected pipe fails at the first read.
        return new SequenceInputStream(
                new ByteArrayInputStream(stored.bytes(), 0, stored.bytes().length / 2), new PipedInputStream());
    }

    @Override
    public void list(String folder, String after, Visitor visitor) throws IOException {
        list(folder, after, visitor, Long.MAX_VALUE);
    }

    private void list(String folder, String after, Visitor visitor, long newestMillis) throws IOException {
        Map<String, Integer> page = new LinkedHashMap<>();
        objects.subMap(folder + after, false, folder + "~", false).forEach((name, stored) -> {
            int slash = name.indexOf('/', folder.length());
            if (stored.millis() <= newestMillis) {
                page.put(name.substring(folder.length(), slash < 0 ? name.length() : slash + 1), stored.bytes().length);
            }
        });
        for (Map.Entry<String, Integer> entry : page.entrySet()) {
            if (!visitor.visit(entry.getKey(), entry.getValue())) {
                return;
            }
        }
    }

    @Override
    public void close() {}

    /** Returns a view that lists the objects, and ignores writes. */
    ObjectStore withoutWrites() {
        return new SimulatedBucket(world) {
            @Override
            public boolean create(String name, ObjectContent content) {
                return true;
            }

            @Override
            public void list(String folder, String after, Visitor visitor) throws IOException {
                SimulatedBucket.this.list(folder, after, visitor);
            }
        };
    }

    /** Returns the view of {@code jangada backup prune}. */
    ObjectStore forOperator() {
        return new SimulatedBucket(world) {
            @Override
            public boolean create(String name, ObjectContent content) {
                Stored record = new Stored(Bytes.EMPTY, world.history.root, world.cluster, 0);
                return SimulatedBucket.this.objects.putIfAbsent(name, record) == null;
            }

            @Override
            public void delete(String name) {
                SimulatedBucket.this.objects.remove(name);
            }

            @Override
            public void list(String folder, String after, Visitor visitor) throws IOException {
                SimulatedBucket.this.list(folder, after, visitor);
            }
        };
    }

    /** The view of one process. */
    final class Access implements ObjectStore {
        private final SimulatedMember member;

        Access(SimulatedMember member) {
            this.member = member;
        }

        private Service call() throws IOException {
            Service service = member.host.service;
            world.pass(world.chance.exponential(service == Service.SLOW ? 200 : 3));
            if (!member.alive || service == Service.UNREACHABLE) {
                throw new ArchiveException("the store is unreachable");
            }
            return service;
        }

        @Override
        public boolean create(String name, ObjectContent content) throws IOException {
            Service service = call();
            String[] parts = name.split("/");
            ArchiveObject object =
                    parts.length == 3 && List.of("full", "changes").contains(parts[1])
                            ? ArchiveObject.parse(
                                    parts[0], ArchiveObject.Kind.valueOf(parts[1].toUpperCase(Locale.ROOT)), parts[2])
                            : null;
            if (object != null && object.keys() == 0 && world.requiresKey) {
                throw new AssertionError("plain text in an encrypted archive: " + name);
            }
            Stored stored = new Stored(
                    Bytes.wrap(content.ranges().open(0, content.bytes()).readAllBytes()),
                    member.step.at(object == null ? 0 : object.to().index()),
                    member.cluster,
                    world.epochMillis());
            switch (service) {
                case FULL -> {}
                case LOSES_ANSWERS -> put(name, stored);
                case WRITES_LATE -> world.after(world.chance.between(1, 3_000), () -> put(name, stored));
                default -> {
                    return service == Service.DROPS_WRITES || put(name, stored);
                }
            }
            throw new ArchiveException("the write has failed");
        }

        private boolean put(String name, Stored stored) {
            world.trace("member " + member.host.number + " writes " + name);
            if (member.cluster.hosts.isEmpty()) {
                wroteAfterLoss = true;
            }
            if (name.contains("/full/")) {
                firstFullMillis.putIfAbsent(name.split("/")[0], world.epochMillis());
                member.cluster.firstFullMillis = Math.min(member.cluster.firstFullMillis, world.epochMillis());
            }
            return objects.putIfAbsent(name, stored) == null;
        }

        @Override
        public @Nullable InputStream read(String name) {
            throw new AssertionError("a server needs no permission to read " + name);
        }

        @Override
        public void list(String folder, String after, Visitor visitor) throws IOException {
            SimulatedBucket.this.list(
                    folder,
                    after,
                    visitor,
                    call() == Service.LISTS_LATE ? world.epochMillis() - 2_000 : Long.MAX_VALUE);
        }

        @Override
        public void delete(String name) throws IOException {
            call();
            world.trace("member " + member.host.number + " deletes " + name);
            objects.remove(name);
        }

        @Override
        public void close() {}
    }
}
