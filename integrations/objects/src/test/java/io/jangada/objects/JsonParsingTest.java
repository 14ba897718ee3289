package io.jangada.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Parsers are reused, so no input may change the result of the next one. */
final class JsonParsingTest {
    private static final List<String> VALID = List.of(
            "7",
            " -12345678901",
            "123456789012345678901234567890 ",
            "0.5",
            "true",
            "null",
            "\"\\ud800 é€😀\\n\"",
            "[]",
            "{\"a\":[1,{\"b\":false}],\"é\":\"\"}",
            "[1]\n{\"notes\":",
            "[2] \"",
            "3 4");

    private static final List<String> INVALID = List.of("", " ", "[1,", "{\"a\"", "{\"a\":", "\"open", "tru", "-", "]");

    private static JsonNode parse(String text) {
        return BindingScope.parse(("2C" + text).getBytes(UTF_8), 2);
    }

    @Test
    void eachValueEqualsThatOfANewParserAfterAnyOtherInput() {
        for (String text : VALID) {
            JsonNode expected = BindingScope.TREES.readTree(text);
            for (String earlier : VALID) {
                JsonNode _ = parse(earlier);
                assertThat(parse(text)).as("%s after %s", text, earlier).isEqualTo(expected);
            }
            for (String earlier : INVALID) {
                assertThatThrownBy(() -> parse(earlier), earlier).isInstanceOf(UnstorableException.class);
                assertThat(parse(text)).as("%s after %s", text, earlier).isEqualTo(expected);
            }
        }
    }
}
