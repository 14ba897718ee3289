package io.jangada.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Tests that text from a server cannot control a terminal, and that a pipe gets the exact keys and values. */
class StandardOutputTest {
    private static final String END = System.lineSeparator();
    private static final String NAME = "é\n\t\033[2J" + (char) 0x9b + (char) 0x202e;
    private static final String ESCAPED_END = "\\u001b[2J\\u009b\\u202e";
    private static final ByteString BYTES =
            ByteString.copyFromUtf8(NAME).concat(ByteString.copyFrom(new byte[] {(byte) 0x9b, '\r', (byte) 0xc3}));

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @Test
    void aPipeGetsTheExactBytes() {
        StandardOutput out = output(false);
        StandardOutput.printKey(out, BYTES);
        StandardOutput.printValue(out, BYTES);
        ByteString line = BYTES.concat(ByteString.copyFromUtf8(END));
        assertThat(written.toByteArray()).isEqualTo(line.concat(line).toByteArray());
    }

    @Test
    void aTerminalGetsEscapedKeysAndValuesWithTheirLines() {
        StandardOutput out = output(true);
        StandardOutput.printKey(out, BYTES);
        StandardOutput.printValue(out, BYTES);
        String rest = ESCAPED_END + "\\x9b\\r\\xc3" + END;
        assertThat(text()).isEqualTo("é\\n\\t" + rest + "é\n\t" + rest);
    }

    @Test
    void aLineOfJsonKeepsItsMeaning() {
        output(false).println(JsonLine.of(json -> json.value(NAME)));
        assertThat(text()).isEqualTo("\"é\\n\\t" + ESCAPED_END + "\"" + END);
        assertThat(JsonParser.parseString(text()).getAsString()).isEqualTo(NAME);
    }

    @Test
    void aTableStaysAligned() {
        TextTable table = new TextTable("name", "id");
        table.row("a\nb\n", "1");
        assertThat(table.lines()).containsExactly("  name    id", "  a\\nb\\n  1");
    }

    private StandardOutput output(boolean terminal) {
        return new StandardOutput(written, StandardCharsets.UTF_8, terminal);
    }

    private String text() {
        return written.toString(StandardCharsets.UTF_8);
    }
}
