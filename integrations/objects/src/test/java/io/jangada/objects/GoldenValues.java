package io.jangada.objects;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Currency;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The classes and values of {@link GoldenJsonTest}. Their names and their order are in the recorded bytes. */
final class GoldenValues {
    /** Has each kind of character that JSON libraries write in different ways. */
    static final String TEXT = "a/\"\\\0\037\177\b\t\n\f\r<é€😀" + (char) 0xD800 + "-" + (char) 0xDC00;

    static final Key KEY = new Key(TEXT, -1, true, 'é', Size.LARGE, new UUID(1, -1), Instant.ofEpochSecond(1, 5));

    /** Rows with unknown fields, absent fields, and values of other types. */
    static final String FOREIGN_ROWS = """
            ["Text",{"z":{"b":[1,12345678901,123456789012345678901,true,null],"a":"\\ud83d\\ude00/"},"text":"😀"}]
            ["Text",{"x":[0.10,-0.0,1e3,2e23,1e400]}]
            ["Text",{"text":"a","text":"b"}]
            ["Text",{"text":1}]
            ["Text",{"text":{}}]
            ["Text",{"letter":null}]
            ["Whole",{"a":1,"b":2,"c":"3","d":"0x1.0p2"}]
            ["Whole",{"c":2147483648}]
            ["Whole",{"d":9223372036854775808}]
            ["Whole",{"d":1.5}]
            ["Whole",{"d":true}]
            ["Whole",{"d":[]}]
            ["Exact",{"decimals":["LIST",1,1.50,"1.50"],"integers":["LIST",123456789012345678901]}]
            ["Binary",{"doubles":[1,"0.5"],"floats":["0x1.0p0"]}]
            ["Binary",{"doubles":["0.1"]}]
            ["Bytes",{"bytes":" AQ== "}]
            ["Bytes",{"bytes":"AQ"}]
            ["Bytes",{"bytes":"_-8="}]
            ["Choices",{"size":"large"}]
            ["Choices",{"size":0}]
            ["Choices",{"size":[]}]
            [null,{}]
            ["Text",{},]
            """;

    /** Rows as a person writes them for an import. */
    static final String TYPED_ROWS = """
            {"Exact":{"decimals":[1.50,100,1E+3,1e-7,0.000,-0.0,0.1234567890123456789012],"integers":[10.0,-0]}}
            {"Binary":{"doubles":[0.1,2e23,-0.0,"-0.0",NaN,-Infinity,4.9e-324],"floats":[0.1,7.038531e-26,1]}}
            {"Binary":{"doubles":[1e400],"floats":[]}}
            {"Whole":{"a":1,"b":"2","c":3.0,"d":9223372036854775807}}
            {"Whole":{"a":1,"b":2,"c":3,"d":null}}
            {"Whole":{"a":1,"b":2,"c":3,"d":{}}}
            {"Text":{"text":"😀\\/","letter":"\\ud800"}}
            {"Text":{"text":"a","text":"b","letter":"c"}}
            {"Bytes":{"bytes":"?"}}
            """;

    enum Size {
        SMALL,
        @StoredName("large")
        LARGE;

        @Override
        public String toString() {
            return "not stored";
        }
    }

    sealed interface Tree<T> {}

    record Leaf<T>(T value) implements Tree<T> {}

    record Fork<T>(Tree<T> left, Optional<Tree<T>> right) implements Tree<T> {}

    record Key(String text, int number, boolean flag, char letter, Size size, UUID id, Instant time) {}

    sealed interface Sample {}

    record Whole(byte a, short b, int c, long d) implements Sample {}

    static final class Binary implements Sample {
        double[] doubles;
        float[] floats;

        Binary(double[] doubles, float[] floats) {
            this.doubles = doubles;
            this.floats = floats;
        }
    }

    record Exact(List<BigDecimal> decimals, List<BigInteger> integers) implements Sample {}

    record Text(@Nullable String text, char letter) implements Sample {}

    static final class Bytes implements Sample {
        byte[] bytes;

        Bytes(byte[] bytes) {
            this.bytes = bytes;
        }
    }

    record Local(LocalDate date, LocalTime time, LocalDateTime both, Year year, YearMonth month, MonthDay day)
            implements Sample {}

    record Zoned(Instant at, OffsetDateTime offset, OffsetTime time, ZonedDateTime zoned, ZoneId zone, ZoneOffset by)
            implements Sample {}

    record Others(Duration duration, Period period, UUID id, URI uri, Currency currency) implements Sample {}

    record Choices(
            @StoredName("z/é😀") boolean flag,
            @Nullable Size size,
            @Nullable Tree<Long> tree) implements Sample {}

    record Lists(List<@Nullable String> list, Set<String> set, Set<Size> sizes, Map.Entry<Long, Size> entry)
            implements Sample {}

    record Maps(Map<String, Long> texts, Map<Double, Size> numbers, Map<Key, Optional<String>> keys)
            implements Sample {}

    record Chain(@Nullable Chain next) implements Sample {}

    record Store(Sample sample) implements Command<State, Long> {
        @Override
        public Long applyTo(State state, CommandContext context) {
            state.samples.put("", sample);
            return ++state.count;
        }
    }

    static class Counted {
        long count = 7;
    }

    static final class State extends Counted {
        final Map<String, Sample> samples = new Table<>();
        final Map<Key, Long> keyed = new Table<>();
        String title = TEXT;
        double rate = 0.1;
    }

    private GoldenValues() {}

    static Map<String, Sample> samples() {
        Map<String, Sample> all = new TreeMap<>();
        addNumbers(all);
        addTimes(all);
        addContainers(all);
        all.put("text", new Text(TEXT, (char) 0xD83D));
        all.put("null", new Text(null, '\0'));
        all.put("empty", new Text("", '/'));
        StringBuilder characters = new StringBuilder();
        IntStream.rangeClosed(0, Character.MAX_VALUE).forEach(each -> characters.append((char) each));
        all.put("all characters", new Text(characters.toString(), Character.MAX_VALUE));
        all.put("pairs across buffers", new Text("a😀".repeat(20_000), '"'));
        all.put("bytes", new Bytes(new byte[] {-1, -17, -66, 0}));
        all.put("no bytes", new Bytes(new byte[0]));
        all.put("many bytes", new Bytes(new byte[100_001]));
        all.put("sealed", new Choices(true, Size.LARGE, new Fork<>(new Leaf<>(1L), Optional.of(new Leaf<>(2L)))));
        all.put("nulls", new Choices(false, null, null));
        Chain chain = new Chain(null);
        for (int i = 0; i < 95; i++) {
            chain = new Chain(chain);
        }
        all.put("deep", chain);
        return all;
    }

    private static void addNumbers(Map<String, Sample> all) {
        all.put("zeros", new Whole((byte) 0, (short) 0, 0, 0));
        all.put("lowest", new Whole(Byte.MIN_VALUE, Short.MIN_VALUE, Integer.MIN_VALUE, Long.MIN_VALUE));
        all.put("highest", new Whole(Byte.MAX_VALUE, Short.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE));
        double[] doubles = {0, -0.0, 0.1, 1e7, 2e23, Double.MIN_VALUE, Double.MAX_VALUE, Double.NaN, -1 / 0.0};
        float[] floats = {0, -0f, 0.1f, 1e10f, Float.MIN_VALUE, Float.MAX_VALUE, Float.NaN, 1 / 0f};
        all.put("binary", new Binary(doubles, floats));
        List<BigDecimal> decimals = Stream.of("0", "0.00", "1.50", "100", "1E+2", "-1E-7", "1E+999", "9".repeat(101))
                .map(BigDecimal::new)
                .toList();
        all.put(
                "exact",
                new Exact(
                        decimals,
                        List.of(BigInteger.ZERO, BigInteger.TWO.pow(64).negate())));
        all.put("long number", new Exact(List.of(), List.of(BigInteger.TEN.pow(2_000))));
    }

    private static void addTimes(Map<String, Sample> all) {
        LocalDateTime time = LocalDateTime.of(2024, 2, 29, 1, 2, 0, 500);
        ZoneOffset offset = ZoneOffset.ofHoursMinutes(-3, -30);
        ZoneId zone = ZoneId.of("America/Fortaleza");
        YearMonth month = YearMonth.from(time);
        all.put("local", new Local(LocalDate.MIN, LocalTime.NOON, time, Year.of(7), month, MonthDay.from(time)));
        OffsetDateTime at = time.atOffset(offset);
        all.put("zoned", new Zoned(at.toInstant(), at, at.toOffsetTime(), time.atZone(zone), zone, offset));
        URI uri = URI.create("file:/a%20b?é");
        Currency currency = Currency.getInstance("BRL");
        all.put("others", new Others(Duration.ofNanos(-1), Period.of(1, -2, 3), KEY.id, uri, currency));
    }

    private static void addContainers(Map<String, Sample> all) {
        List<@Nullable String> list = new ArrayList<>(Arrays.asList("b", null, "a"));
        Set<String> set = new LinkedHashSet<>(List.of("b", TEXT, "a"));
        all.put("lists", new Lists(list, set, EnumSet.allOf(Size.class), Map.entry(1L, Size.SMALL)));
        Map<String, Long> texts = new LinkedHashMap<>();
        Stream.of("b", "/~\0é😀", "", "a").forEach(key -> texts.put(key, 1L));
        Map<Double, Size> numbers = new TreeMap<>(Map.of(0.1, Size.SMALL, 2e23, Size.LARGE, Double.NaN, Size.SMALL));
        all.put("maps", new Maps(texts, numbers, Map.of(KEY, Optional.empty())));
        all.put("long key", new Maps(Map.of("k😀".repeat(20_000), 1L), Map.of(), Collections.emptyMap()));
    }
}
