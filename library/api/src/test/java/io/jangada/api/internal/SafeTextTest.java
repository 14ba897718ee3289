package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SafeTextTest {
    @Test
    void lineBreaksAndControlsBecomeEscapeSequences() {
        assertThat(SafeText.escape("a\r\n\tb")).isEqualTo("a\\r\\n\\tb");
        for (int unsafe :
                new int[] {0, 0x1b, 0x7f, 0x85, 0x9b, 0x61c, 0x200f, 0x2028, 0x2029, 0x202e, 0x2067, 0xd83d}) {
            String escaped = SafeText.escape("😀" + (char) unsafe + "é");
            assertThat(escaped).isEqualTo("😀\\u%04xé".formatted(unsafe));
            assertThat(SafeText.escape(escaped)).isEqualTo(escaped);
        }
    }

    @Test
    void ordinaryTextStaysReadable() {
        String text = "São João 東京 שלום C:\\data 👩" + (char) 0x200d + "💻 می" + (char) 0x200c + "خواهم";
        assertThat(SafeText.escape(text)).isEqualTo(text);
    }

    @Test
    void aLongTextIsShortenedBetweenCharacters() {
        assertThat(SafeText.escape("a\n😀b", 3)).isEqualTo("a\\n…");
        assertThat(SafeText.escape("a\n😀b", 5)).isEqualTo("a\\n😀b");
    }
}
