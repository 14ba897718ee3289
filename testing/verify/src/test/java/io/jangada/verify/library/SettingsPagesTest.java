package io.jangada.verify.library;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.HostBuilder;
import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.ClusterId;
import io.jangada.api.ProtectedBuilder;
import io.jangada.api.Witness;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.WorkerPool;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteLimits;
import io.jangada.remote.RemoteServer;
import io.jangada.server.config.Setting;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionOptions;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SnapshotOptions;
import io.jangada.verify.SourceTree;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the tables of the settings name exactly the settings of the code, with their defaults. */
final class SettingsPagesTest {
    private static final String LIBRARY = "docs/library/settings.md";
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");
    /** The default of a value that another table defines. */
    private static final List<String> REFERENCES = List.of("as for a node", "from the builder");

    static Stream<Record> defaults() {
        return Stream.of(
                Timing.DEFAULT,
                Limits.DEFAULT,
                SnapshotPolicy.DEFAULT,
                SnapshotLimits.DEFAULT,
                SessionLimits.DEFAULT,
                SessionOptions.DEFAULT,
                RemoteLimits.DEFAULT);
    }

    @ParameterizedTest
    @MethodSource("defaults")
    void eachValueOfARecordHasItsDefault(Record defaults) throws ReflectiveOperationException {
        Map<String, String> table = table(LIBRARY, defaults.getClass().getSimpleName());
        assertThat(table.keySet())
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(defaults.getClass().getRecordComponents())
                                .map(RecordComponent::getName)
                                .toList());
        Map<String, String> expected = textsOf(defaults);
        expected.keySet().removeIf(name -> REFERENCES.contains(table.get(name)));
        assertThat(table).containsAllEntriesOf(expected);
    }

    @Test
    void theBuilderOfANodeHasTheseMethodsAndDefaults() throws ReflectiveOperationException {
        Jangada<?> builder = Jangada.builder(new Witness<>());
        Options options = find(builder, Options.class);
        assertThat(tableOf(Jangada.class, "Node"))
                .containsEntry(
                        "cluster", Long.toString(find(builder, ClusterId.class).value()))
                .containsEntry("requestTimeout", text(find(builder, Duration.class)))
                .containsEntry("forwardProposals", Boolean.toString(options.forwardProposals()))
                .containsEntry("leaseReads", Boolean.toString(options.leaseReads()))
                .containsEntry("clockDriftPercent", Integer.toString(options.clockDriftPercent()))
                .containsEntry(
                        "retainedSnapshots",
                        Integer.toString(find(builder, SnapshotOptions.class).retained()))
                .containsEntry(
                        "diskReserve", size(find(builder, LogOptions.class).reserveBytes()));
        for (Record usual : List.of(Timing.DEFAULT, Limits.DEFAULT, SnapshotPolicy.DEFAULT, SnapshotLimits.DEFAULT)) {
            assertThat(find(builder, usual.getClass())).isEqualTo(usual);
        }
    }

    @Test
    void theBuilderOfAHostHasTheseMethodsAndDefaults() throws ReflectiveOperationException {
        HostBuilder builder = RaftHost.builder();
        Map<String, String> table = tableOf(HostBuilder.class, "Host");
        WorkerPool.Sizes threads = find(builder, WorkerPool.Sizes.class);
        assertThat(table)
                .containsEntry(
                        "segmentBytes", size(find(builder, LogOptions.class).segmentBytes()));
        assertThat(table.get("threads")).endsWith(", " + threads.disks() + ", " + threads.slow());
        Map<String, String> different = new HashMap<>();
        for (Record usual : List.of(
                Timing.DEFAULT, Limits.DEFAULT, SnapshotPolicy.DEFAULT, SnapshotLimits.DEFAULT, Options.DEFAULT)) {
            different.putAll(textsOf(find(builder, usual.getClass())));
            different.entrySet().removeAll(textsOf(usual).entrySet());
        }
        assertThat(table(LIBRARY, "Defaults of a group on a host")).isEqualTo(different);
    }

    @Test
    void theRemoteBuildersHaveTheseMethods() {
        assertThat(tableOf(RemoteClient.Builder.class, "RemoteClient"))
                .containsEntry("maxMessageBytes", size(RemoteLimits.DEFAULT.maxMessageBytes()));
        assertThat(tableOf(RemoteServer.Builder.class, "RemoteServer")).isNotEmpty();
    }

    @Test
    void eachSettingOfTheServerHasItsDefault() {
        Map<String, String> table = table("docs/server/configuration.md", "Settings");
        assertThat(table.keySet()).containsExactlyInAnyOrderElementsOf(Setting.keys());
        for (Setting setting : Setting.values()) {
            // A default that names another flag is a description. The page has its own words for it.
            if (!setting.defaultText().contains("--")) {
                assertThat(requireNonNull(table.get(setting.key()))
                                .replace("`", "")
                                .split(", ", -1))
                        .as(setting.key())
                        .contains(setting.defaultText());
            }
        }
    }

    /** Returns the table of a builder, which must have a row for each of its setters and no others. */
    private static Map<String, String> tableOf(Class<?> builder, String heading) {
        Map<String, String> table = table(LIBRARY, heading);
        assertThat(table.keySet())
                .as("methods under the heading %s of %s", heading, LIBRARY)
                .hasSameElementsAs(Arrays.stream(builder.getMethods())
                        .filter(method -> method.getReturnType() == builder
                                || (method.getDeclaringClass() == ProtectedBuilder.class
                                        && method.getName().matches("secret|insecure|acceptPlainText")))
                        .filter(method -> !Modifier.isStatic(method.getModifiers()))
                        .map(Method::getName)
                        .toList());
        return table;
    }

    /** Returns the second column for each name in the first column, from this heading to the next one. */
    private static Map<String, String> table(String page, String heading) {
        Map<String, String> table = new HashMap<>();
        SourceTree.read(SourceTree.root().resolve(page))
                .lines()
                .dropWhile(line -> !line.matches("#+ " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", -1))
                .forEach(cells ->
                        NAME.matcher(cells[1]).results().forEach(name -> table.put(name.group(1), cells[2].strip())));
        return table;
    }

    /** Returns the numbers, times and switches of a record as the page writes them. */
    private static Map<String, String> textsOf(Record values) throws ReflectiveOperationException {
        Map<String, String> texts = new HashMap<>();
        for (RecordComponent component : values.getClass().getRecordComponents()) {
            String name = component.getName();
            Object value = component.getAccessor().invoke(values);
            if (value instanceof Number number) {
                texts.put(name, text(name, number.longValue()));
            } else if (value instanceof Duration time) {
                texts.put(name, text(time));
            } else if (value instanceof Boolean) {
                texts.put(name, value.toString());
            }
        }
        return texts;
    }

    private static String text(String name, long value) {
        if (name.endsWith("Nanos")) {
            return text(Duration.ofNanos(value));
        } else if (name.endsWith("Millis")) {
            return text(Duration.ofMillis(value));
        }
        return name.toLowerCase(Locale.ROOT).contains("bytes") ? size(value) : grouped(value);
    }

    private static String text(Duration time) {
        if (time.isZero()) {
            return "0";
        } else if (time.toMillisPart() != 0) {
            return time.toMillis() + " ms";
        }
        return time.toSecondsPart() != 0 ? time.toSeconds() + " s" : time.toMinutes() + " min";
    }

    private static String size(long bytes) {
        assertThat(bytes % 1_024).as("remainder of %d bytes", bytes).isZero();
        return bytes % (1 << 20) == 0 ? grouped(bytes >> 20) + " MiB" : grouped(bytes >> 10) + " KiB";
    }

    private static String grouped(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** Returns the value of this type in a builder or its parts. Builders have no getters. */
    private static <T> T find(Object builder, Class<T> type) throws IllegalAccessException {
        Queue<Object> parts = new ArrayDeque<>(List.of(builder));
        while (!parts.isEmpty()) {
            Object part = parts.remove();
            for (Field field : part.getClass().getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                    Object value = field.get(part);
                    if (type.isInstance(value)) {
                        return type.cast(value);
                    } else if (value != null
                            && !value.getClass().isSynthetic()
                            && value.getClass().getPackage() == Jangada.class.getPackage()) {
                        parts.add(value);
                    }
                }
            }
        }
        throw new AssertionError(builder.getClass() + " has no " + type);
    }
}
