package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.core.config.Options;
import io.jangada.core.config.Timing;
import io.jangada.node.SnapshotPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class JangadaPropertiesTest {

    private static JangadaProperties bind(String name, String value) {
        Map<String, String> all =
                new HashMap<>(Map.of("jangada.id", "1", "jangada.members.1", "127.0.0.1:0", "jangada.directory", "d"));
        all.put("jangada." + name, value);
        return new Binder(new MapConfigurationPropertySource(all)).bindOrCreate("jangada", JangadaProperties.class);
    }

    @ParameterizedTest
    @CsvSource({
        "id, '', id, It is missing",
        "id, 2, members.2, It is missing",
        "members.2, localhost, members.2, host:port",
        "members.0, 127.0.0.1:1, members.0, reserved",
        "listen, 7000, listen, host:port",
        "request-timeout, 0, request-timeout, positive",
        "clock-drift-percent, 51, clock-drift-percent, from 0 to 50",
        "timing.election-timeout, 60ms, timing, too short",
        "snapshots.every-entries, 0, snapshots, at least 1",
        "tls.certificate, n1.crt, tls.key, all three files"
    })
    void anErrorNamesThePropertyAndTheRemedy(String name, String value, String reported, String remedy) {
        BuilderSettings settings = new BuilderSettings(
                bind(name, value),
                new GroupProperties(List.of(), "", List.of(), "", false, ""),
                new DefaultListableBeanFactory());
        assertThatThrownBy(() -> settings.applyTo(Jangada.builder(new StarterTest.Counter())))
                .hasMessageContainingAll("jangada." + reported + " ", remedy);
    }

    @ParameterizedTest
    @CsvSource({
        "jangada-group.members, '', jangada-group.members, It is missing",
        "jangada-group.members, localhost, jangada-group.members, host:port",
        "jangada-group.members, 0.0.0.0:7000, jangada-group.members, cannot connect",
        "jangada-group.members, 'a:1, A:1', jangada-group.members, each address once",
        "jangada-group.self, a, jangada-group.self, host:port",
        "jangada-group.remove, a:1, jangada-group.remove, Omit them from the list",
        "jangada-group.recover, true, jangada-group.recover, Copy it from the log",
        "jangada.id, 1, jangada-group.members, Omit jangada.id",
        "jangada.members.1, a:1, jangada-group.members, Omit jangada.id",
        "jangada.join, true, jangada-group.members, Omit jangada.id"
    })
    void anErrorInTheListNamesThePropertyAndTheRemedy(String name, String value, String reported, String remedy) {
        assertThatThrownBy(() -> listed(name, value).applyTo(Jangada.builder(new StarterTest.Counter())))
                .hasMessageContainingAll(reported + " ", remedy);
    }

    @Test
    void aHostTakesNoList() {
        assertThatThrownBy(() -> listed("jangada.directory", "d").applyTo(RaftHost.builder()))
                .hasMessageContaining("A host needs an id");
    }

    private static BuilderSettings listed(String name, String value) {
        Map<String, String> all = new HashMap<>(
                Map.of("jangada-group.members", "a:1", "jangada-group.self", "a:1", "jangada.directory", "d"));
        all.put(name, value);
        Binder binder = new Binder(new MapConfigurationPropertySource(all));
        return new BuilderSettings(
                binder.bindOrCreate("jangada", JangadaProperties.class),
                binder.bindOrCreate(GroupProperties.PREFIX, GroupProperties.class),
                new DefaultListableBeanFactory());
    }

    @Test
    void theDefaultsAreThoseOfTheLibrary() {
        JangadaProperties properties = bind("id", "1");
        assertThat(BuilderSettings.timing(properties.timing())).isEqualTo(Timing.DEFAULT);
        assertThat(BuilderSettings.policy(properties.snapshots())).isEqualTo(SnapshotPolicy.DEFAULT);
        assertThat(properties.clockDriftPercent()).isEqualTo(Options.DEFAULT.clockDriftPercent());
    }

    @Test
    void eachPropertyHasADescriptionForIdesAndIsOnThePage() throws IOException {
        String metadata = Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json"));
        String page = Files.readString(Path.of("../../docs/library/spring-boot.md"));
        Pattern property = Pattern.compile("\"name\": \"jangada(?:-coordination|-group)?\\.([^\"]+)\"[^}]+");
        assertThat(property.matcher(metadata.substring(metadata.indexOf("\"properties\"")))
                        .results())
                .hasSizeGreaterThan(15)
                .allSatisfy(found -> {
                    assertThat(found.group()).contains("\"description\"");
                    assertThat(page).contains("`" + found.group(1) + "`");
                });
    }
}
