package io.jangada.kv.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which ranges a set of permissions covers. */
class KeyRangesTest {
    private static final String ALPHABET = "abcd";

    private static Permission permission(String key, String end) {
        return new Permission(Permission.Type.READ, Bytes.of(key), Bytes.of(end));
    }

    private static boolean covers(KeyRanges ranges, String key, String end) {
        return ranges.containsAll(Bytes.of(key), Bytes.of(end));
    }

    @Test
    void adjacentPermissionsCoverOneRange() {
        KeyRanges ranges = KeyRanges.of(List.of(permission("c", "e"), permission("a", "c"), permission("x", "\0")));
        assertThat(covers(ranges, "a", "e")).isTrue();
        assertThat(covers(ranges, "b", "d")).isTrue();
        assertThat(covers(ranges, "a", "ea")).isFalse();
        assertThat(covers(ranges, "a", "\0")).isFalse();
        assertThat(covers(ranges, "x", "\0")).isTrue();
        assertThat(covers(ranges, "zz", "")).isTrue();
        assertThat(covers(ranges, "w", "\0")).isFalse();
        assertThat(covers(ranges, "e", "")).isFalse();
    }

    @Test
    void aSingleKeyCoversOnlyItself() {
        KeyRanges ranges = KeyRanges.of(List.of(permission("b", "")));
        assertThat(covers(ranges, "b", "")).isTrue();
        assertThat(covers(ranges, "b", "b\0")).isTrue();
        assertThat(covers(ranges, "b", "b\0a")).isFalse();
        assertThat(covers(ranges, "ba", "")).isFalse();
        assertThat(covers(ranges, "a", "")).isFalse();
    }

    /** A request with an inverted range returns no key, but its first key must be permitted. */
    @Test
    void anInvertedRangeNeedsItsFirstKey() {
        KeyRanges ranges = KeyRanges.of(List.of(permission("b", "")));
        assertThat(covers(ranges, "b", "a")).isTrue();
        assertThat(covers(ranges, "c", "a")).isFalse();
    }

    /** With these short keys, a range is covered if each of the possible keys in it is. */
    @Test
    void randomRangesAreCoveredIfEachKeyIs() {
        Random random = new Random(3);
        int covered = 0;
        for (int i = 0; i < 20_000; i++) {
            List<Permission> permissions = new ArrayList<>();
            for (int j = random.nextInt(6); j >= 0; j--) {
                int from = random.nextInt(ALPHABET.length());
                permissions.add(permission(letter(from), letter(from + 1 + random.nextInt(3))));
            }
            int from = random.nextInt(ALPHABET.length());
            int to = from + 1 + random.nextInt(ALPHABET.length() - from);
            boolean expected = true;
            for (int key = from; key < to; key++) {
                Bytes letter = Bytes.of(letter(key));
                expected &= permissions.stream()
                        .anyMatch(permission ->
                                permission.key().compareTo(letter) <= 0 && letter.compareTo(permission.rangeEnd()) < 0);
            }
            assertThat(covers(KeyRanges.of(permissions), letter(from), letter(to)))
                    .as("%s %s to %s", permissions, letter(from), letter(to))
                    .isEqualTo(expected);
            covered += expected ? 1 : 0;
        }
        assertThat(covered).isBetween(2_000, 18_000);
    }

    /** Released members check each key of a lease when they apply a command, so the results must be equal. */
    @Test
    void aSetIsCoveredIfEachKeyIsAndTakesOneLookupForEachPermission() {
        Random random = new Random(4);
        List<String> words = List.of("\0", "a", "a\0", "a\0\0", "aa", "b", "b\0", "ba", "c", "d");
        Supplier<String> word = () -> words.get(random.nextInt(words.size()));
        int covered = 0;
        for (int i = 0; i < 20_000; i++) {
            List<Permission> permissions = Stream.generate(
                            () -> permission(word.get(), random.nextBoolean() ? "" : word.get()))
                    .limit(random.nextInt(6))
                    .toList();
            KeyRanges ranges = KeyRanges.of(permissions);
            TreeSet<Bytes> keys = new TreeSet<>(Stream.generate(word)
                    .limit(random.nextInt(8))
                    .map(Bytes::of)
                    .toList());
            boolean expected = keys.stream().allMatch(key -> ranges.containsAll(key, Bytes.EMPTY));
            AtomicInteger lookups = new AtomicInteger();
            boolean result = ranges.containsAll(from -> {
                lookups.incrementAndGet();
                return keys.ceiling(from);
            });
            assertThat(result).as("%s %s", permissions, keys).isEqualTo(expected);
            assertThat(lookups.get()).isLessThanOrEqualTo(permissions.size() + 1);
            covered += expected ? 1 : 0;
        }
        assertThat(covered).isBetween(3_000, 17_000);
    }

    private static String letter(int number) {
        return String.valueOf((char) ('a' + number));
    }
}
