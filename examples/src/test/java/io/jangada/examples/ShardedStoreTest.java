package io.jangada.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
final class ShardedStoreTest {
    private static final Pattern OUTPUT = Pattern.compile("Moved shard 1 from host (\\d) to host (\\d)\\R"
            + "Clients sent (\\d+) commands, and the counters grew by (\\d+)\\R");

    @Test
    void aShardMovesAndReturnsAfterARestartWithoutLosingOrDoublingCommands(@TempDir Path folder) throws Exception {
        List<String> addresses = FreeAddresses.take(4);
        Matcher first = run(addresses, folder);
        Matcher second = run(addresses, folder);
        assertThat(first.group(2)).isEqualTo("4");
        assertThat(second.group(2)).isEqualTo(first.group(1));
    }

    private static Matcher run(List<String> addresses, Path folder) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        ShardedStore.run(addresses, folder, new PrintStream(printed, true, UTF_8));
        Matcher output = OUTPUT.matcher(printed.toString(UTF_8));
        assertThat(output.matches()).as(printed.toString(UTF_8)).isTrue();
        assertThat(Long.parseLong(output.group(3))).isGreaterThan(2_000);
        assertThat(output.group(4)).isEqualTo(output.group(3));
        return output;
    }
}
