package io.jangada.verify.fuzz;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fuzz tests fail for each kind of fault that they promise to find. */
@Tag("process")
final class PlantedFaultTest {

    /** Trusts a length, but only in an input with a magic number, which random bytes never have. */
    static final class TrustingParser implements FuzzTarget {
        @Override
        public List<byte[]> startInputs() {
            return List.of(new byte[12]);
        }

        @Override
        public boolean accepts(byte[] input) {
            ByteBuffer bytes = ByteBuffer.wrap(input);
            return input.length >= 12
                    && bytes.getLong() == 0x504c414e54454421L
                    && ByteBuffer.allocate(bytes.getInt() & 0xff_ffff).hasRemaining();
        }
    }

    private record Failing(Exception failure) implements FuzzTarget {
        @Override
        public List<byte[]> startInputs() {
            return List.of();
        }

        @Override
        public boolean accepts(byte[] input) throws Exception {
            return Rejection.passes(IOException.class, () -> {
                throw failure;
            });
        }
    }

    private static final class Slow implements FuzzTarget {
        private long nanos;

        @Override
        public List<byte[]> startInputs() {
            return List.of();
        }

        @Override
        public boolean accepts(byte[] input) {
            nanos += Duration.ofSeconds(2).toNanos();
            return true;
        }

        @Override
        public long cpuNanos() {
            return nanos;
        }
    }

    @Test
    @Tag("release")
    void jazzerFindsAnAllocationAfterAMagicNumber(@TempDir Path folder) throws Exception {
        assumeTrue(Fuzzer.isAvailable(), "Jazzer has no native library for this platform");
        Fuzzer.Result result = new Fuzzer(new TrustingParser(), folder.resolve("run")).run(1, 1_000_000);
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        assertThat(result.output()).contains("bytes allocates");
        byte[] finding = Files.readAllBytes(requireNonNull(result.finding()));
        assertThatThrownBy(() -> InputCheck.run(new TrustingParser(), finding)).hasMessageContaining("bytes allocates");
    }

    @Test
    void onlyAClearErrorOfTheDocumentedTypePasses() throws Exception {
        assertThat(run(new IOException("the length 7 is too large"))).isFalse();
        assertThatThrownBy(() -> run(new IllegalStateException("clear"))).isInstanceOf(IllegalStateException.class);
        for (IOException unclear : List.of(
                new IOException(),
                new IOException("the file is invalid: null"),
                new IOException(new IllegalStateException("printed")),
                new IOException("caught", new ArrayIndexOutOfBoundsException(7)))) {
            assertThatThrownBy(() -> run(unclear)).hasMessageContaining("not clear");
        }
    }

    @Test
    void aSlowParserFails() {
        assertThatThrownBy(() -> InputCheck.run(new Slow(), new byte[1])).hasMessageContaining("CPU time");
    }

    private static boolean run(Exception failure) throws Exception {
        return InputCheck.run(new Failing(failure), new byte[1]);
    }
}
