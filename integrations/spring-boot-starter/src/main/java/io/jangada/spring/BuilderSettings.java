package io.jangada.spring;

import io.jangada.HostBuilder;
import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.api.ClusterId;
import io.jangada.api.ProtectedBuilder;
import io.jangada.api.Witness;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.SnapshotPolicy;
import io.jangada.transport.PeerTls;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Copies the properties to the builder of a node. Each error names its property. */
record BuilderSettings(JangadaProperties properties, GroupProperties group, BeanFactory beans) {

    void applyTo(Jangada<?> builder) {
        protect(builder);
        applyToNode(builder);
    }

    void protect(ProtectedBuilder<?> builder) {
        set("secret", nonBlank(properties.secret()), file -> builder.secret(Path.of(file)));
        if (properties.insecure()) {
            builder.insecure();
        }
        if (properties.acceptPlainText()) {
            builder.acceptPlainText();
        }
    }

    /** Omits the protection, which a {@code Coordination} also needs for its clients. */
    void applyToNode(Jangada<?> builder) {
        MemberList list = memberList();
        if (list == null) {
            applyMembers(builder);
        } else {
            builder.members(list);
        }
        // A customizer can replace the folder, so the builder checks that there is one.
        set("directory", nonBlank(properties.directory()), folder -> builder.directory(Path.of(folder)));
        builder.cluster(new ClusterId(properties.cluster()));
        if (properties.join()) {
            builder.join();
        }
        set("listen", nonBlank(properties.listen()), builder::listen);
        set("timing", properties.timing(), times -> builder.timing(timing(times)));
        set("tls", properties.tls(), files -> builder.tls(tls(files)));
        applyToGroup(builder);
    }

    /** Returns null if the members have ids. */
    @Nullable
    MemberList memberList() {
        if (group.members().isEmpty()) {
            if (!group.self().isEmpty()
                    || !group.remove().isEmpty()
                    || !group.recover().isEmpty()) {
                throw invalid(GroupProperties.MEMBERS, null, "It is missing, and self, remove and recover need it");
            }
            return null;
        } else if (properties.id() != null || !members().isEmpty() || properties.join()) {
            throw invalid(
                    GroupProperties.MEMBERS, group.members(), "Omit jangada.id, jangada.members and jangada.join");
        }
        String prefix = GroupProperties.PREFIX;
        MemberList[] list = new MemberList[1];
        set(GroupProperties.MEMBERS, group.members(), all -> list[0] = MemberList.of(all));
        set(prefix + ".remove", group.remove(), all -> list[0] = list[0].removing(all));
        set(prefix + ".self", group.self(), own -> list[0] = own.isEmpty() ? list[0] : list[0].self(own));
        set(
                prefix + ".recover",
                group.recover(),
                code -> list[0] = code.isEmpty() ? list[0] : list[0].recovering(code));
        return list[0];
    }

    /** The groups of a host name their members when they are created. */
    void applyTo(HostBuilder builder) {
        if (memberList() != null) {
            throw invalid(
                    GroupProperties.MEMBERS, group.members(), "A host needs an id. Set jangada.id and jangada.members");
        }
        if (properties.join()) {
            throw invalid("join", true, "A host has no members. Omit it, and add the host to each group");
        }
        set("members." + self(), ownAddress(), text -> builder.self(NodeId.of(self()), text));
        builder.directory(directory()).cluster(new ClusterId(properties.cluster()));
        set("listen", nonBlank(properties.listen()), builder::listen);
        set("timing", properties.timing(), times -> builder.timing(timing(times)));
        set("tls", properties.tls(), files -> builder.tls(tls(files)));
        protect(builder);
        // Finds invalid values now, and not when the first group starts.
        applyToGroup(Jangada.builder(new Witness<>()));
    }

    void applyToGroup(Jangada<?> builder) {
        builder.leaseReads(properties.leaseReads()).membersMoved(group.moved());
        builder.skipEntries(group.skipEntries());
        set("request-timeout", properties.requestTimeout(), builder::requestTimeout);
        set("clock-drift-percent", properties.clockDriftPercent(), builder::clockDriftPercent);
        set("disk-reserve", properties.diskReserve().toBytes(), builder::diskReserve);
        set("snapshots", properties.snapshots(), snapshots -> {
            // The groups of a host have a default of their own.
            if (!policy(snapshots).equals(SnapshotPolicy.DEFAULT)) {
                builder.snapshots(policy(snapshots));
            }
        });
        set("snapshots.retained", properties.snapshots().retained(), builder::retainedSnapshots);
    }

    private Path directory() {
        return path("directory", properties.directory(), "Set a folder that only this node uses");
    }

    private long self() {
        Long self = properties.id();
        if (self == null) {
            throw invalid(
                    "id",
                    null,
                    "It is missing. Set the number of this node, as in jangada.id=1, or set jangada-group.members");
        }
        return self;
    }

    private String ownAddress() {
        String address = members().get(self());
        if (address == null) {
            throw invalid(
                    "members." + self(), null, "It is missing. Set the address of this node, as in 10.0.0.1:7000");
        }
        return address;
    }

    private Map<Long, String> members() {
        return Objects.requireNonNullElse(properties.members(), Map.of());
    }

    private void applyMembers(Jangada<?> builder) {
        set("members." + self(), ownAddress(), text -> builder.self(NodeId.of(self()), text));
        members()
                .forEach((id, address) ->
                        set("members." + id, id == self() ? null : address, text -> builder.peer(NodeId.of(id), text)));
    }

    static Timing timing(JangadaProperties.Times times) {
        long electionNanos = times.electionTimeout().toNanos();
        return new Timing(times.heartbeatInterval().toNanos(), electionNanos, 2 * electionNanos);
    }

    static SnapshotPolicy policy(JangadaProperties.Snapshots snapshots) {
        return new SnapshotPolicy(
                snapshots.everyEntries(), snapshots.everyBytes().toBytes());
    }

    static SSLContext bundle(String property, String name, boolean hasFiles, BeanFactory beans) {
        if (hasFiles) {
            throw invalid(property, name, "A bundle replaces the files. Omit certificate, key and authorities");
        }
        return BundleContext.of(property, name, beans);
    }

    private PeerTls tls(JangadaProperties.Tls files) {
        if (files.bundle() != null) {
            boolean hasFiles = files.certificate() != null || files.key() != null || files.authorities() != null;
            return PeerTls.ofContext(bundle("tls.bundle", files.bundle(), hasFiles, beans));
        }
        String remedy = "TLS needs all three files: certificate, key and authorities";
        return PeerTls.ofFiles(
                path("tls.certificate", files.certificate(), remedy),
                path("tls.key", files.key(), remedy),
                path("tls.authorities", files.authorities(), remedy));
    }

    /** Paths are bound as texts, because Spring would first look for a relative path on the class path. */
    static Path path(String name, @Nullable String value, String remedy) {
        if (value == null || value.isBlank()) {
            throw invalid(name, value, "It is missing. " + remedy);
        }
        return Path.of(value);
    }

    /** A profile cannot remove a property, but it can clear it. */
    static @Nullable String nonBlank(@Nullable String value) {
        return value == null || value.isBlank() ? null : value;
    }

    static <T> void set(String name, @Nullable T value, Consumer<T> setter) {
        try {
            if (value != null) {
                setter.accept(value);
            }
        } catch (IllegalArgumentException e) {
            throw invalid(name, value, String.valueOf(e.getMessage()));
        }
    }

    static RuntimeException invalid(String name, @Nullable Object value, String reason) {
        String prefix = name.startsWith("jangada-") ? "" : "jangada.";
        return new InvalidConfigurationPropertyValueException(prefix + name, value, reason);
    }
}
