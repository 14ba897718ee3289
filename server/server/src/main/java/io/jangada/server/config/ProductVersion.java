package io.jangada.server.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/**
 * The release of Jangada that this server belongs to.
 *
 * @param commit the start of the hash of the source; "unknown" after a build outside a git repository
 */
public record ProductVersion(String number, String commit) {
    public static final ProductVersion CURRENT = read();

    private static ProductVersion read() {
        try (InputStream file = ProductVersion.class.getResourceAsStream("version.properties")) {
            Properties values = new Properties();
            values.load(Objects.requireNonNull(file, "the build lacks version.properties"));
            return new ProductVersion(values.getProperty("number", "unknown"), values.getProperty("commit", "unknown"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return number + " (commit " + commit + ")";
    }
}
