package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.seeds.Seeds;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Properties of the serialization, for random trees of all accepted types. */
final class RoundTripTest {
    enum Color implements Part {
        RED,
        GREEN {
            @Override
            public String toString() {
                return "green";
            }
        }
    }

    sealed interface Part {}

    record Numbers(long whole, double real, float small, char letter, byte tiny, BigDecimal exact) implements Part {}

    record Others(@Nullable String text, Instant time, Duration span, ZonedDateTime zoned, UUID id) implements Part {}

    record Box<T>(Optional<T> content) {}

    record Many(Collection<Part> parts, Map<Color, Box<Part>> byColor, Collection<Color> colors) implements Part {}

    abstract static class Counted {
        private int visits;

        int visit() {
            return ++visits;
        }
    }

    static final class Mutable extends Counted implements Part {
        private final byte[] bytes;
        private final long[][] matrix;

        Mutable(byte[] bytes, long[][] matrix) {
            this.bytes = bytes;
            this.matrix = matrix;
        }

        /** Counts its calls, so that the text of a tree shows which objects are shared. */
        @Override
        public String toString() {
            return visit() + Arrays.toString(bytes) + Arrays.deepToString(matrix);
        }
    }

    private final ValueShape shape = new Shapes(element -> null).choice("part", List.of(Part.class));

    private static Part part(Random random, int depth, List<Part> earlier) {
        Part part =
                switch (random.nextInt(depth == 0 ? 5 : 9)) {
                    case 0 -> earlier.isEmpty() ? Color.RED : earlier.get(random.nextInt(earlier.size()));
                    case 1 -> Color.GREEN;
                    case 2 ->
                        new Numbers(
                                random.nextLong(),
                                pick(
                                        random,
                                        List.of(
                                                0.0,
                                                -0.0,
                                                Double.NaN,
                                                Double.NEGATIVE_INFINITY,
                                                random.nextGaussian())),
                                Float.intBitsToFloat(random.nextInt()),
                                (char) random.nextInt(),
                                (byte) random.nextInt(),
                                BigDecimal.valueOf(10L * random.nextInt(), random.nextInt(9) - 4));
                    case 3 ->
                        new Others(
                                random.nextBoolean()
                                        ? null
                                        : "\"\n\0"
                                                + new String(
                                                        random.ints(9, 0, 0x11000)
                                                                .toArray(),
                                                        0,
                                                        9),
                                Instant.ofEpochSecond(random.nextInt(), random.nextInt()),
                                Duration.ofNanos(random.nextInt()),
                                Instant.ofEpochSecond(random.nextInt()).atZone(ZoneId.of("Europe/Lisbon")),
                                new UUID(random.nextLong(), 1));
                    case 4 ->
                        new Mutable(
                                BigInteger.valueOf(random.nextLong()).toByteArray(),
                                new long[][] {{}, {random.nextLong()}});
                    default ->
                        many(
                                random,
                                Stream.generate(() -> part(random, depth - 1, earlier))
                                        .limit(random.nextInt(4))
                                        .toList());
                };
        earlier.add(part);
        return part;
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static Many many(Random random, List<Part> parts) {
        Box<Part> box = new Box<>(parts.stream().findFirst());
        Map<Color, Box<Part>> one = Map.of(Color.GREEN, box);
        List<Color> green = List.of(Color.GREEN);
        return new Many(
                pick(
                        random,
                        List.<Collection<Part>>of(
                                parts,
                                List.copyOf(parts),
                                new ArrayList<>(parts),
                                new ArrayDeque<>(parts),
                                Arrays.asList(parts.toArray(Part[]::new)),
                                Collections.emptyList())),
                pick(
                        random,
                        List.<Map<Color, Box<Part>>>of(
                                one,
                                Map.of(),
                                new TreeMap<>(one),
                                new TreeMap<>(new TreeMap<>(one).descendingMap()),
                                new LinkedHashMap<>(one),
                                new EnumMap<>(one),
                                new EnumMap<>(Color.class),
                                Collections.singletonMap(Color.GREEN, box))),
                pick(
                        random,
                        List.<Collection<Color>>of(
                                EnumSet.copyOf(green),
                                new TreeSet<>(green),
                                new LinkedHashSet<>(green),
                                new TreeSet<>(),
                                new TreeSet<>(new TreeSet<>(green).descendingSet()),
                                new PriorityQueue<>(green),
                                Set.copyOf(green),
                                Collections.singleton(Color.GREEN))));
    }

    /** Uses a tree as a program would, and returns all that it observes. */
    private static String behaviour(Part part) {
        if (!(part instanceof Many many)) {
            return part.toString();
        }
        StringBuilder seen = new StringBuilder(many.toString());
        many.parts.forEach(each -> seen.append(behaviour(each)));
        for (Supplier<?> call : List.<Supplier<?>>of(
                () -> many.parts.add(Color.RED),
                () -> many.parts.contains(null),
                () -> many.colors.add(Color.RED),
                () -> many.byColor.put(Color.RED, new Box<>(Optional.empty())))) {
            try {
                seen.append(call.get());
            } catch (RuntimeException e) {
                seen.append(e.getClass());
            }
        }
        return seen.append(many).toString();
    }

    private byte[] write(Part part, JsonOut.Mode mode) {
        return JsonOut.write(shape, part, mode, JsonOut.ALL, Integer.MAX_VALUE);
    }

    private static Part tree(int seed) {
        return part(new Random(seed), 3, new ArrayList<>());
    }

    @Test
    void aRestoredStateHasTheSameBytesAndBehaviour() {
        for (int seed = 0; seed < Seeds.count(2_000); seed++) {
            Part original = tree(seed);
            byte[] bytes = write(original, JsonOut.Mode.STATE);
            Part restored = (Part) requireNonNull(JsonIn.read(shape, bytes, 0, JsonOut.Mode.STATE, JsonOut.ALL));
            assertThat(write(tree(seed), JsonOut.Mode.STATE))
                    .as("seed %d", seed)
                    .isEqualTo(bytes);
            assertThat(behaviour(restored)).as("seed %d", seed).isEqualTo(behaviour(original));
            assertThat(write(restored, JsonOut.Mode.STATE))
                    .as("seed %d", seed)
                    .isEqualTo(write(original, JsonOut.Mode.STATE));
        }
    }

    /** Members of earlier releases write and read the state where later ones copy it. */
    @Test
    void aRestoredCopyEqualsTheStateFromItsBytesAndHasTheSameLimit() {
        for (int seed = 0; seed < Seeds.count(2_000); seed++) {
            Part original = tree(seed);
            byte[] bytes = write(original, JsonOut.Mode.STATE);
            Part restored = (Part) requireNonNull(JsonIn.read(shape, bytes, 0, JsonOut.Mode.STATE, JsonOut.ALL));
            Part copy = (Part) JsonOut.restoredCopy(shape, original, JsonOut.ALL, bytes.length);
            assertThat(write(copy, JsonOut.Mode.STATE)).as("seed %d", seed).isEqualTo(bytes);
            assertThat(behaviour(copy)).as("seed %d", seed).isEqualTo(behaviour(restored));
            assertThat(write(original, JsonOut.Mode.STATE)).as("seed %d", seed).isEqualTo(bytes);
            assertThatThrownBy(() -> JsonOut.restoredCopy(shape, original, JsonOut.ALL, bytes.length - 1))
                    .hasMessageContaining("the whole value has more than");
        }
    }

    record Letter(String text, URI link) {}

    record Inboxes(List<Letter> letters) {}

    @Test
    void aRestoredCopyDoesNotMultiplyImmutableValues() {
        Letter letter = new Letter("News", URI.create("urn:" + "x".repeat(100)));
        Inboxes original = new Inboxes(List.of(letter, letter));
        Inboxes copy = (Inboxes) JsonOut.restoredCopy(
                new Shapes(element -> null).ofState(() -> original), original, JsonOut.ALL, Integer.MAX_VALUE);
        assertThat(copy.letters.get(0)).isSameAs(copy.letters.get(1));
        assertThat(copy.letters.get(0).text).isSameAs(letter.text);
        assertThat(copy.letters.get(0).link).isSameAs(letter.link);
    }

    record Order(int number, List<String> notes) {}

    record Parcel(Order order) {}

    record Shop(List<Parcel> parcels) {}

    /** A member that has restored a snapshot has two objects, so the others must get two as well. */
    @Test
    void aRestoredCopySeparatesValuesThatAnAddedFieldCanMakeMutable() {
        Parcel parcel = new Parcel(new Order(1, new ArrayList<>()));
        Shop original = new Shop(List.of(parcel, parcel));
        Shop copy = (Shop) JsonOut.restoredCopy(
                new Shapes(element -> null).ofState(() -> original), original, line -> !line.contains("notes"), 1_000);
        copy.parcels.get(0).order.notes.add("fragile");
        assertThat(copy.parcels.get(1).order.notes).isEmpty();
    }

    record Upload(List<String[]> tags) {}

    record Uploads(List<Upload> uploads) {}

    /** Records compare arrays by identity, so {@code equals} shows whether two places share an empty one. */
    @Test
    void aRestoredCopySeparatesEmptyArraysAsASnapshotDoes() {
        Upload upload = new Upload(List.<String[]>of(new String[0]));
        Uploads original = new Uploads(List.of(upload, upload));
        Uploads copy = (Uploads)
                JsonOut.restoredCopy(new Shapes(element -> null).ofState(() -> original), original, JsonOut.ALL, 1_000);
        assertThat(copy.uploads.get(0)).isNotEqualTo(copy.uploads.get(1));
    }

    @Test
    void aCommandArrivesEqualOrIsRefusedForASharedObject() {
        for (int seed = 0; seed < Seeds.count(2_000); seed++) {
            try {
                Part sent = (Part) requireNonNull(JsonIn.read(
                        shape, write(tree(seed), JsonOut.Mode.COMMAND), 0, JsonOut.Mode.COMMAND, JsonOut.ALL));
                assertThat(sent).as("seed %d", seed).hasToString(tree(seed).toString());
            } catch (UnstorableException e) {
                assertThat(e).as("seed %d", seed).hasMessageContaining("the same mutable object");
            }
        }
    }

    @Test
    void aCopySharesNothingWithItsOriginal() {
        ValueShape anything = Shapes.anything();
        for (int seed = 0; seed < Seeds.count(1_000); seed++) {
            Part original = tree(seed);
            assertThat(behaviour(requireNonNull(JsonOut.copy(anything, original))))
                    .isNotEmpty();
            assertThat(write(original, JsonOut.Mode.STATE))
                    .as("seed %d", seed)
                    .isEqualTo(write(tree(seed), JsonOut.Mode.STATE));
        }
    }

    record Rights(EnumSet<Color> granted, EnumMap<Color, Integer> counts) {}

    @Test
    void aCopyOfAnEmptyEnumCollectionKeepsItsEnum() {
        Rights original = new Rights(EnumSet.noneOf(Color.class), new EnumMap<>(Color.class));
        ValueShape anything = Shapes.anything();
        Rights copy = requireNonNull(JsonOut.copy(anything, List.of(original))).get(0);
        assertThat(EnumSet.complementOf(copy.granted)).containsExactly(Color.values());
        copy.granted.add(Color.GREEN);
        copy.counts.put(Color.GREEN, 1);
        assertThat(JsonOut.copy(anything, original.granted))
                .isInstanceOf(EnumSet.class)
                .isEmpty();
        assertThat(JsonOut.copy(anything, original.counts))
                .isInstanceOf(EnumMap.class)
                .isEmpty();
    }

    @Test
    void damagedBytesAreRefusedOrGiveAStorableValue() {
        for (int seed = 0; seed < Seeds.count(5_000); seed++) {
            Random random = new Random(seed);
            byte[] bytes = write(tree(seed), JsonOut.Mode.RESULT);
            bytes[random.nextInt(bytes.length)] = bytes[random.nextInt(bytes.length)];
            Part read;
            try {
                read = (Part) requireNonNull(JsonIn.read(
                        shape, Arrays.copyOf(bytes, bytes.length - seed % 2), 0, JsonOut.Mode.COMMAND, JsonOut.ALL));
            } catch (UnstorableException e) {
                continue;
            }
            assertThat(write(read, JsonOut.Mode.STATE)).as("seed %d", seed).isNotEmpty();
        }
    }

    @Test
    void namesOfClassesAndDeepNestingAreRefused() {
        Map.of(
                        "[\"java.lang.ProcessBuilder\",{}]",
                        "is not known",
                        "[\"Many\",{\"parts\":[\"LIST\",".repeat(10_000),
                        "100 levels")
                .forEach((json, message) -> assertThatThrownBy(() -> JsonIn.read(
                                shape, json.getBytes(StandardCharsets.UTF_8), 0, JsonOut.Mode.COMMAND, JsonOut.ALL))
                        .hasMessageContaining(message));
    }

    @Test
    void aHashDependsOnTheContentButNotOnSharing() {
        Map<Long, String> contents = new HashMap<>();
        for (int seed = 0; seed < Seeds.count(2_000); seed++) {
            byte[] unshared = write(tree(seed), JsonOut.Mode.RESULT);
            Object copy = requireNonNull(JsonIn.read(shape, unshared, 0, JsonOut.Mode.RESULT, JsonOut.ALL));
            long hash = JsonOut.hash(shape, tree(seed), JsonOut.ALL, Integer.MAX_VALUE);
            String content = new String(unshared, StandardCharsets.UTF_8);
            assertThat(JsonOut.hash(shape, copy, JsonOut.ALL, Integer.MAX_VALUE))
                    .as("seed %d", seed)
                    .isEqualTo(hash);
            assertThat(contents.computeIfAbsent(hash, any -> content))
                    .as("seed %d", seed)
                    .isEqualTo(content);
        }
    }
}
