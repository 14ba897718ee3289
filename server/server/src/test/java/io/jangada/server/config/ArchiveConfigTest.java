package io.jangada.server.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.write.ArchiveSettings;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ArchiveConfigTest {
    private static ServerConfig read(Map<String, String> environment) {
        return ConfigReader.read(null, new Settings(), environment);
    }

    @Test
    void theUrlAloneIsEnough() {
        ArchiveSettings archive = requireNonNull(
                read(Map.of("JANGADA_BACKUP_URL", "s3://bucket/a/b/")).archive());

        assertThat(archive.url()).hasToString("s3://bucket/a/b");
        assertThat(archive.interval()).hasSeconds(10);
        assertThat(archive.retention()).hasDays(7);
        assertThat(read(Map.of()).archive()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            URL           | /var/backups                  | For a folder, put file: before its path
            URL           | https://store.example/bucket  | AWS_ENDPOINT_URL
            URL           | s3://id:hunter2/x@bucket/a    | cannot have credentials
            URL           | s3://bucket/a?secret=hunter2  | cannot have credentials
            URL           | s3://bucket/a/../b            | must be file:
            URL           | file://var/backups            | as in file:/var/backups/jangada
            URL           | file:~/backups                | as in file:/var/backups/jangada
            URL           | file:/data/backups            | would be lost with it
            PUBLIC_KEY    | AGE-SECRET-KEY-1hunter2       | is a secret key
            PUBLIC_KEY    | age1hunter2                   | not a public key
            PUBLIC_KEY    | ,                             | not a public key
            INTERVAL      | 10                            | such as 10s, from 100ms to 1h
            FULL_INTERVAL | daily                         | such as 24h
            RETENTION     | -1h                           | such as 7d
            BUFFER_BYTES  | 5                             | must be from
            """)
    void aWrongValueIsExplainedWithoutItsSecret(String setting, String value, String reason) {
        Map<String, String> environment =
                new HashMap<>(Map.of("JANGADA_BACKUP_URL", "file:/backups", "JANGADA_DATA_DIR", "/data"));
        environment.put("JANGADA_BACKUP_" + setting, value);

        assertThatThrownBy(() -> read(environment))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("JANGADA_BACKUP_" + setting, reason)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aDetailWithoutTheUrlIsRefused() {
        assertThatThrownBy(() -> read(Map.of("JANGADA_BACKUP_RETENTION", "30d")))
                .hasMessageContaining("without backup-url");
    }
}
