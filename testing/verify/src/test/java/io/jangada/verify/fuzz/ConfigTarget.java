package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.server.command.EtcdParser;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.verify.fuzz.Pieces.Piece;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The settings of a server in YAML files and environment variables, in the own form and in that of etcd. */
final class ConfigTarget implements FuzzTarget {
    /** The input has lines of the form NAME=VALUE instead of YAML. */
    static final int VARIABLES = 1;

    static final int OF_ETCD = 2;

    private static final String SECURE_CLUSTER = """
            name: a
            listen-client-urls: [https://127.0.0.1:2379, "http://[::1]:2381"]
            listen-peer-urls: http://127.0.0.1:2380
            initial-cluster: >-
              a=http://127.0.0.1:2380,
              b=http://b.invalid:2380
            cert-file: &file a.pem # a comment
            key-file: *file
            auth-token: 'jwt,sign-method=RS256,pub-key=a.pem,ttl=1h5m'
            auto-compaction-retention: 1h30m
            cors:
              - https://a.invalid
            snapshot-count: 1e+04
            """;
    private static final String SECTION = """
            client-transport-security:
              client-cert-auth: false
            log-level: info
            """;

    private final TemporaryFolder folder = new TemporaryFolder();

    @Override
    public List<byte[]> startInputs() {
        List<byte[]> inputs = new ArrayList<>();
        for (Setting setting : Setting.values()) {
            String value = setting.defaultText();
            // Some defaults describe a value instead of being one.
            if (value.matches("(?!none|any)[^ <]+")) {
                inputs.add(input(0, setting.key() + ": " + value.replace("{}", "'{}'") + "\n"));
                inputs.add(input(VARIABLES, setting.variable() + "=" + value));
            }
        }
        inputs.add(input(0, SECURE_CLUSTER));
        inputs.add(input(OF_ETCD, SECURE_CLUSTER));
        inputs.add(input(OF_ETCD, SECTION));
        inputs.add(input(OF_ETCD | VARIABLES, "ETCD_NAME=a\nETCD_ENABLE_V2=false"));
        return inputs;
    }

    static byte[] input(int kind, String text) {
        return Pieces.join(Pieces.piece(kind, text.getBytes(UTF_8)));
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        Piece piece = Pieces.whole(input);
        return Rejection.passes(ConfigException.class, () -> {
            if (piece.has(VARIABLES)) {
                readVariables(piece);
            } else {
                readFile(piece);
            }
        });
    }

    private void readFile(Piece piece) throws IOException {
        Path file = Files.write(folder.path().resolve("config.yaml"), piece.bytes());
        if (piece.has(OF_ETCD)) {
            EtcdParser.readFile(file);
        } else {
            ConfigReader.read(file, withoutLookups(), Map.of());
        }
    }

    private static void readVariables(Piece piece) {
        Map<String, String> environment = new TreeMap<>();
        new String(piece.bytes(), UTF_8)
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(parts -> environment.put(parts[0], parts[parts.length - 1]));
        if (piece.has(OF_ETCD)) {
            EtcdParser.readVariables(environment);
        } else {
            ConfigReader.read(null, withoutLookups(), environment);
        }
    }

    /** Without the waiver, the reader would ask the DNS whether a random host is a loopback address. */
    private static Settings withoutLookups() {
        Settings flags = new Settings();
        flags.put(Setting.INSECURE, "true", "test");
        return flags;
    }

    @Override
    public long fixedBytes() {
        return 2 << 20;
    }

    /** Each unknown variable is compared with all known names. */
    @Override
    public long bytesPerInputByte() {
        return 8 << 10;
    }

    @Override
    public void close() {
        folder.close();
    }
}
