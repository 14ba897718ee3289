package io.jangada.transport.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Reads and writes the files with secrets, and turns them into credentials for TLS. Each secret yields one signing key
 * for each {@link Port}. A process creates its own key, and shows one certificate of it for each secret in its file. So
 * two processes connect if they share any secret. The format is in {@code docs/internals/formats/secret.md}.
 */
public final class SecretFile {
    private static final String ALGORITHM = "Ed25519";
    private static final int SEED_BYTES = 32;
    private static final int MAX_SECRETS = 8;
    private static final String REMEDY =
            "Create the file with 'openssl rand -base64 32' or 'jangada secret create', as plain text in UTF-8";

    private SecretFile() {}

    /** The key with which a process proves its role, and the key that it expects from the other side. */
    private record Keys(KeyPair own, PublicKey other) {}

    /** Creates the file of the members. */
    public static void create(Path file) throws IOException {
        byte[] secret = new byte[SEED_BYTES];
        new SecureRandom().nextBytes(secret);
        write(file, Base64.getEncoder().encodeToString(secret) + "\n");
    }

    /** Creates the file of the callers of a port. With it, they recognize the members, but cannot act as one. */
    public static void derive(Path members, Port port, Path file) throws IOException {
        PemFile source = PemFile.read(members);
        StringBuilder text = new StringBuilder();
        try {
            for (String line : lines(source)) {
                byte[] secret = ofMembers(source, line);
                byte[] server = keyOf(seed(secret, Port.PEERS)).getPublic().getEncoded();
                ByteBuffer both = ByteBuffer.allocate(SEED_BYTES + server.length)
                        .put(seed(secret, port))
                        .put(server);
                text.append(port.role + ":" + Base64.getEncoder().encodeToString(both.array()) + "\n");
            }
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
        write(file, text.toString());
    }

    private static void write(Path file, String text) throws IOException {
        try {
            Files.writeString(Files.createFile(file, PrivateFiles.fileAttributes(file)), text);
            DurableFiles.syncFile(file);
        } catch (FileAlreadyExistsException _) {
            // With this cause, FileErrors would add the remedy for a folder that cannot be created.
            throw new IOException("Cannot create " + file + ": it exists. Choose another name");
        } catch (IOException e) {
            throw new IOException(FileErrors.explained("Cannot create " + file + ": " + e, e), e);
        }
    }

    /** Returns the secret that the programs of this user share on loopback addresses. The first one creates it. */
    static PemFile ofUser() throws IOException {
        Path folder = Path.of(System.getProperty("user.home"), ".jangada");
        Path file = folder.resolve("loopback.secret");
        try {
            if (!folder.isAbsolute()) {
                throw new IOException("the user has no home folder");
            } else if (!Files.exists(file)) {
                // Of several processes that start together, only one can create the link.
                Path staged = PrivateFiles.createFolders(folder).resolve(UUID.randomUUID() + ".tmp");
                create(staged);
                PrivateFiles.tryLink(file, staged);
                Files.delete(staged);
            }
            if (!PrivateFiles.restrict(file)) {
                throw new IOException("other users can read it");
            }
            return PemFile.read(file);
        } catch (IOException e) {
            throw new IOException(
                    "Cannot use " + file + ", the secret for loopback addresses: " + e
                            + ". Set the system property user.home to a folder of this user, or name another file"
                            + " with secret() or --secret",
                    e);
        }
    }

    /** Returns the credentials of a server or a caller of a port. */
    static TlsCredentials parse(PemFile file, Port port, boolean serves) throws IOException {
        try {
            KeyPair process = KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
            List<X509Certificate> chain = new ArrayList<>();
            List<PublicKey> accepted = new ArrayList<>();
            for (String line : lines(file)) {
                Keys keys = keysOf(file, line, port, serves);
                chain.add(KeyedCertificate.certify(process.getPublic(), keys.own()));
                accepted.add(keys.other());
            }
            return TlsCredentials.of(chain, process.getPrivate(), new SecretTrust(accepted, file.toString()));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    private static Keys keysOf(PemFile file, String line, Port port, boolean serves)
            throws IOException, GeneralSecurityException {
        if (!serves && line.matches(port.role + ":[A-Za-z0-9+/]{102}==")) {
            byte[] both = Base64.getDecoder().decode(line.substring(port.role.length() + 1));
            var server = new X509EncodedKeySpec(Arrays.copyOfRange(both, SEED_BYTES, both.length));
            return new Keys(
                    keyOf(Arrays.copyOf(both, SEED_BYTES)),
                    KeyFactory.getInstance(ALGORITHM).generatePublic(server));
        }
        byte[] secret = ofMembers(file, line);
        KeyPair member = keyOf(seed(secret, Port.PEERS));
        KeyPair caller = port == Port.PEERS ? member : keyOf(seed(secret, port));
        return serves ? new Keys(member, caller.getPublic()) : new Keys(caller, member.getPublic());
    }

    private static List<String> lines(PemFile file) throws IOException {
        List<String> lines = new String(file.bytes(), UTF_8)
                .replace("\uFEFF", "")
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        if (lines.isEmpty() || lines.size() > MAX_SECRETS) {
            throw file.problem("it has " + lines.size() + " secrets, but needs 1 to " + MAX_SECRETS + ". " + REMEDY);
        }
        return lines;
    }

    /** Accepts only the two usual forms of 32 random bytes, because a password could be guessed from a certificate. */
    private static byte[] ofMembers(PemFile file, String line) throws IOException {
        if (line.matches("[A-Za-z0-9+/]{43}=")) {
            return Base64.getDecoder().decode(line);
        } else if (line.matches("\\p{XDigit}{64}")) {
            return HexFormat.of().parseHex(line);
        } else if (line.matches("(client|admin):[A-Za-z0-9+/]{102}==")) {
            throw file.problem("it is only for the " + line.substring(0, line.indexOf(':'))
                    + " side of a connection. Use the file of the members, or derive the right one from it");
        }
        throw file.problem("a line is not a secret of 32 random bytes in Base64 or hexadecimal digits. " + REMEDY);
    }

    private static byte[] seed(byte[] secret, Port port) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret, mac.getAlgorithm()));
        return mac.doFinal(("jangada " + port.role).getBytes(UTF_8));
    }

    /** A private key is 32 random bytes (RFC 8032, §5.1.5), and only the generator computes its public key. */
    private static KeyPair keyOf(byte[] seed) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM, "SunEC");
        generator.initialize(NamedParameterSpec.ED25519, new SecureRandom() {
            private static final long serialVersionUID = 1;

            @Override
            public void nextBytes(byte[] key) {
                ByteBuffer.wrap(seed).get(key);
            }
        });
        return generator.generateKeyPair();
    }

    private static IOException unsupported(GeneralSecurityException cause) {
        return new IOException(
                "Cannot use a secret: " + cause + ". Check its file, and that Java has the module jdk.crypto.ec",
                cause);
    }
}
