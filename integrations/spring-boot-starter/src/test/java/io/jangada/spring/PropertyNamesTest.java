package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class PropertyNamesTest {
    @ParameterizedTest
    @CsvSource({
        "JANGADA_SSL_BUNDLE, Set JANGADA_TLS_BUNDLE",
        "JANGADA_TLS_CERT, JANGADA_TLS_CERT is unknown",
        "JANGADACOORDINATION_TLS_BUNDLE JANGADA_TLS_BUNDLE, Set JANGADACOORDINATION_CLIENTTLS_BUNDLE",
        "JANGADA_MEMBERS, set jangada-group.members",
        "JANGADA_TLS_BUNDLE JANGADA_TLS_PASSWORD, start: jangada.tls.bundle would have no effect",
        "JANGADA_COORDINATION_CLIENT_TLS_BUNDLE JANGADA_SERVICE_HOST JANGADA_MEMBERS_1,"
                + " start: jangada-coordination.client-tls.bundle would have no effect",
        "JANGADA_SERVICE_HOST, null"
    })
    void aVariableStopsTheStartOnlyIfItIsSurelyWrong(String variables, String failure) {
        Map<String, Object> values = new HashMap<>();
        Arrays.stream(variables.split(" ", -1)).forEach(name -> values.put(name, "a:1"));
        String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment()
                    .getPropertySources()
                    .replace(source, new SystemEnvironmentPropertySource(source, values));
            context.register(JangadaAutoConfiguration.class);
            assertThat(String.valueOf(catchThrowable(context::refresh))).contains(failure);
        }
    }
}
