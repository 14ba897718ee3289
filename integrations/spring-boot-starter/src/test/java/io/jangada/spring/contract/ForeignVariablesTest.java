package io.jangada.spring.contract;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.spring.JangadaAutoConfiguration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class ForeignVariablesTest {
    private static void start(String name, String value) {
        String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment()
                    .getPropertySources()
                    .replace(source, new SystemEnvironmentPropertySource(source, Map.of(name, value)));
            context.register(JangadaAutoConfiguration.class);
            context.refresh();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "JANGADA_ADMIN_CACERT, ca.crt",
        "JANGADA_CERT, admin.crt",
        "JANGADA_PEER_CERT_FILE, n1.crt",
        "JANGADA_TLS_MIN_VERSION, TLS1.3",
        "JANGADA_LISTEN_CLIENT_URLS, http://127.0.0.1:2379",
        "JANGADA_MEMBERS_MOVED, true",
        "JANGADA_SERVICE_PORT_CLIENT_TLS, 2379",
        "JANGADA_TLS_PORT_2379_TCP_ADDR, 127.0.0.1",
        "JANGADA_MEMBERS_PORT, tcp://127.0.0.1:7000"
    })
    void aVariableOfAnotherProgramDoesNotStopTheStart(String name, String value) {
        start(name, value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JANGADA_PEER_TLS_BUNDLE", "JANGADA_CLIENT_CERT", "JANGADA_JOIN", "JANGADA_MEMBERS_ONE"})
    void aMistakeStopsTheStart(String name) {
        assertThatThrownBy(() -> start(name, "wrong")).isInstanceOf(RuntimeException.class);
    }
}
