package io.jangada.embedded.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.embedded.EmbeddedJangada;
import java.net.URI;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@WithJangada
final class WithJangadaTest {
    private static URI ofTheClass = URI.create("");

    private final URI ofTheTest;

    WithJangadaTest(URI endpoint) {
        this.ofTheTest = endpoint;
    }

    @BeforeAll
    static void remember(URI endpoint) {
        ofTheClass = endpoint;
    }

    @Test
    void allTestsOfAClassShareAServer(URI endpoint, EmbeddedJangada server) {
        assertThat(endpoint).isEqualTo(ofTheClass).isEqualTo(ofTheTest).isEqualTo(server.endpoint());
    }

    @Test
    @WithJangada
    void anAnnotatedMethodUsesTheServerOfItsClass(URI endpoint) {
        assertThat(endpoint).isEqualTo(ofTheClass);
    }

    @Nested
    final class Inner {
        @Test
        void aNestedClassUsesTheServerOfItsOuterClass(URI endpoint) {
            assertThat(endpoint).isEqualTo(ofTheClass);
        }
    }
}
