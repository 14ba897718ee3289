package io.jangada.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("process")
class HostNamesTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            a.test,  A.test.,   true
            *.test,  a.test.,   true
            a.test., a.test,    true
            a.test., a.test.,   true
            a.test,  a.test..,  false
            *.test,  test.,     false
            *.test,  a.b.test., false
            *.,      a.,        false
            """)
    void aFinalDotMakesNoDifference(String name, String host, boolean matches) {
        assertThat(HostNames.isHost(List.of(2, name), host)).isEqualTo(matches);
    }
}
