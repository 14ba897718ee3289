package io.jangada.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.backup.write.ArchiveSettings;
import io.jangada.transport.tls.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Converts settings to the {@linkplain SettingScopes.Shared items} that a member announces. Names and the content of
 * files become fingerprints of 32 bits. These detect mistakes, and are too short to reveal a key.
 */
final class SettingItems {
    /** A longer list becomes one item, because the description of a member has a limited size. */
    private static final int MAX_ITEMS = 8;

    private static final int FINGERPRINT_BYTES = 4;

    private SettingItems() {}

    static List<String> ofSwitch(ServerConfig config, Setting setting) {
        return text(config, setting).filter(ConfigReader::meansTrue).isPresent() ? List.of("true") : List.of();
    }

    static List<String> plainTextBeyondLoopback(ServerConfig config, Setting setting) {
        return Stream.concat(config.listenClientUrls().stream(), config.listeners().httpUrls().stream())
                        .anyMatch(url -> !url.secure() && !url.isLoopback())
                ? List.of("plain")
                : List.of();
    }

    /** In etcd, a negative quota means none. */
    static List<String> number(ServerConfig config, Setting setting) {
        return unlessDefault(
                config, setting, text -> WholeNumber.parseLong(text).map(number -> Long.toString(Math.max(0, number))));
    }

    static List<String> time(ServerConfig config, Setting setting) {
        return unlessDefault(
                config,
                setting,
                text -> Optional.of(
                        GoDuration.withDays(text).orElse(Duration.ZERO).toString()));
    }

    private static List<String> unlessDefault(
            ServerConfig config, Setting setting, Function<String, Optional<String>> reader) {
        Optional<String> item = text(config, setting).flatMap(reader);
        return item.equals(reader.apply(setting.defaultText()))
                ? List.of()
                : item.stream().toList();
    }

    /** Returns a number of revisions, or a time in the format of {@link Duration}. */
    static List<String> history(ServerConfig config, Setting setting) {
        HistoryLimit limit = config.history();
        if (limit.revisions() > 0) {
            return List.of(Long.toString(limit.revisions()));
        }
        return limit.time().isZero() ? List.of() : List.of(limit.time().toString());
    }

    static List<String> archive(ServerConfig config, Setting setting) {
        ArchiveSettings archive = config.archive();
        return archive == null
                ? List.of()
                : List.of(fingerprint(archive.url().toString().getBytes(UTF_8)));
    }

    static List<String> names(ServerConfig config, Setting setting) {
        return fingerprints(text(config, setting).filter(text -> !text.equals(setting.defaultText())).stream()
                .flatMap(text -> ConfigReader.parts(text).stream())
                .map(name -> name.getBytes(UTF_8)));
    }

    /** An authority stays the same if its certificate is renewed with the same key. */
    static List<String> authorities(ServerConfig config, Setting setting) {
        return ofFile(
                config,
                setting,
                file -> file.certificates().stream()
                        .map(certificate -> certificate.getPublicKey().getEncoded()));
    }

    static List<String> file(ServerConfig config, Setting setting) {
        return ofFile(config, setting, SettingItems::withoutSpace);
    }

    static List<String> tokens(ServerConfig config, Setting setting) {
        TokenSettings.Jwt jwt = config.security().tokens().jwt();
        if (jwt == null) {
            return List.of();
        }
        Path secret = jwt.publicKey() == null || jwt.signMethod().startsWith("HS") ? jwt.privateKey() : null;
        List<String> key = secret != null
                ? ofFile(secret, file -> Stream.of(file.bytes()))
                : ofFile(
                        requireNonNull(jwt.publicKey()),
                        file -> Stream.of(file.publicKey().getEncoded()));
        return List.of(fingerprint((jwt.signMethod() + key).getBytes(UTF_8)));
    }

    private static Stream<byte[]> withoutSpace(PemFile file) {
        return Stream.of(
                new String(file.bytes(), ISO_8859_1).replaceAll("\\s", "").getBytes(ISO_8859_1));
    }

    @FunctionalInterface
    private interface Parts {
        Stream<byte[]> of(PemFile file) throws IOException;
    }

    private static List<String> ofFile(ServerConfig config, Setting setting, Parts parts) {
        return text(config, setting).map(path -> ofFile(Path.of(path), parts)).orElse(List.of());
    }

    private static List<String> ofFile(Path path, Parts parts) {
        try {
            return fingerprints(parts.of(PemFile.read(path)));
        } catch (IOException e) {
            // The part that uses the file reports the cause.
            return List.of("unreadable");
        }
    }

    private static Optional<String> text(ServerConfig config, Setting setting) {
        return Optional.ofNullable(config.given().get(setting))
                .map(given -> given.value().strip());
    }

    private static List<String> fingerprints(Stream<byte[]> parts) {
        List<String> items =
                parts.map(SettingItems::fingerprint).distinct().sorted().toList();
        return items.size() <= MAX_ITEMS
                ? items
                : List.of(fingerprint(items.toString().getBytes(UTF_8)));
    }

    private static String fingerprint(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, FINGERPRINT_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each Java has SHA-256", e);
        }
    }
}
