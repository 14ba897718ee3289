package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebOriginsTest {

    @Test
    void anEmptyListAllowsNoOrigin() {
        assertThat(WebOrigins.parse("")).isEqualTo(WebOrigins.NONE);
        assertThat(WebOrigins.NONE.origins()).isEmpty();
        assertThat(WebOrigins.NONE.allows("http://127.0.0.1:2379")).isFalse();
    }

    /** Browsers send the host in lower case and leave out the default port. */
    @Test
    void originsAreComparedInTheFormOfBrowsers() {
        WebOrigins origins = WebOrigins.parse("https://Example.org:443/, http://a:80,http://[::1]:8080");
        assertThat(origins.allows("https://example.org")).isTrue();
        assertThat(origins.allows("http://a")).isTrue();
        assertThat(origins.allows("http://[::1]:8080")).isTrue();
        assertThat(origins.allows("http://example.org")).isFalse();
        assertThat(origins.allows("https://example.org:8443")).isFalse();
        assertThat(origins.allows("null")).isFalse();
        assertThat(origins.allows("*")).isFalse();
    }

    @Test
    void anAsteriskAllowsAllOrigins() {
        assertThat(WebOrigins.parse("http://a,*").allows("null")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"example.org", "null", "ftp://a", "http://a/path", "http://a?x", "http://u@a", "http://", "a b"})
    void otherTextsAreRejected(String text) {
        assertThatThrownBy(() -> WebOrigins.parse("http://a," + text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "'")
                .hasMessageContaining("https://");
    }
}
