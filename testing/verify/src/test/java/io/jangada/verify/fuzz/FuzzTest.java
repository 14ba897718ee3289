package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.verify.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each parser answers each input with a result or a clear error, within bounded time and memory.
 * {@code docs/internals/testing.md} describes the system properties.
 */
@Tag("process")
final class FuzzTest {
    private static final boolean LONG = Boolean.getBoolean("jangada.long");
    private static final int SECONDS = Integer.getInteger("fuzz.seconds", LONG ? 600 : 0);
    private static final int SEED = Integer.getInteger("fuzz.seed", SECONDS > 0 ? new Random().nextInt(1, 1 << 30) : 1);

    static Stream<Parser> parsers() {
        String names = System.getProperty("fuzz.parser");
        return names == null
                ? Stream.of(Parser.values())
                : Stream.of(names.split(",")).map(Parser::valueOf);
    }

    /** A target that repairs checksums wrongly would test nothing but the checksums. */
    @ParameterizedTest
    @MethodSource("parsers")
    void startInputsAreAccepted(Parser parser) throws Exception {
        try (FuzzTarget target = parser.newTarget()) {
            List<byte[]> inputs = target.startInputs();
            assertThat(inputs).isNotEmpty();
            for (byte[] input : inputs) {
                assertThat(InputCheck.run(target, input))
                        .as(new String(input, ISO_8859_1))
                        .isTrue();
            }
        }
    }

    static Stream<Parser> sample() {
        return parsers().filter(parser -> parser == Parser.LOG);
    }

    static Stream<Parser> others() {
        return parsers().filter(parser -> parser != Parser.LOG);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("sample")
    void noInputBreaksTheRecoveryOfALog(Parser parser) throws Exception {
        check(parser);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("others")
    @Tag("release")
    void noInputBreaksAnotherParser(Parser parser) throws Exception {
        check(parser);
    }

    private static void check(Parser parser) throws Exception {
        String input = System.getProperty("fuzz.input");
        try (FuzzTarget target = parser.newTarget()) {
            if (input == null) {
                fuzz(parser, target);
            } else {
                InputCheck.run(target, Files.readAllBytes(SourceTree.root().resolve(input)));
            }
        }
    }

    private static void fuzz(Parser parser, FuzzTarget target) throws Exception {
        assumeTrue(Fuzzer.isAvailable(), "Jazzer has no native library for this platform");
        Fuzzer fuzzer = new Fuzzer(target, Path.of("target", "fuzz", parser.name()));
        long start = System.nanoTime();
        Fuzzer.Result result =
                SECONDS > 0 ? fuzzer.run(SEED, Duration.ofSeconds(SECONDS)) : fuzzer.run(SEED, parser.shortRunInputs);
        assertThat(result.exitCode())
                .as("%s%nRepeat it with -Dfuzz.parser=%s -Dfuzz.input=%s", result.output(), parser, result.finding())
                .isZero();
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        System.out.println(parser + ", seed " + SEED + ", " + millis + " ms: " + result.summary());
    }
}
