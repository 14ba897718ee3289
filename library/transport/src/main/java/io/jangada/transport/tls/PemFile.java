package io.jangada.transport.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The certificates and keys in a PEM file. A block starts a line, so a comment contains none. Text outside of the
 * blocks is ignored. Each {@link IOException} contains the path, the reason and what to do.
 */
public final class PemFile {
    /** More than enough for the certificates of public authorities or a revocation list with 100,000 entries. */
    private static final int MAX_BYTES = 8 << 20;

    private static final String BEGIN = "-----BEGIN ";
    private static final String DASHES = "-----";

    /** A block with only a byte order mark or spaces between it and the start of its line, or the previous block. */
    private static final Pattern START = Pattern.compile("(?:\\G|(?<=[\\r\\n]))(?:\\xEF\\xBB\\xBF)?([ \\t]*+)" + BEGIN);

    /** The label of a block and the end of its first line (RFC 7468, §3). */
    private static final Pattern LABEL = Pattern.compile("([ -,.-~]{1,64})-----");

    /** A block with a label, such as CERTIFICATE, and its decoded content. */
    static final class Block {
        private final String label;
        private final byte[] content;

        private Block(String label, byte[] content) {
            this.label = label;
            this.content = content;
        }

        String label() {
            return label;
        }

        byte[] content() {
            return content;
        }
    }

    private final Path path;
    private final byte[] bytes;

    /** Creates the content of a file. Do not modify the array after this call. */
    public PemFile(Path path, byte[] bytes) {
        this.path = path;
        this.bytes = bytes;
    }

    /** Reads a file. */
    public static PemFile read(Path path) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(path)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (NoSuchFileException e) {
            throw new IOException(path + " does not exist. Create it or correct the path", e);
        } catch (AccessDeniedException e) {
            throw new IOException(path + " cannot be read by this user. Correct its permissions or its owner", e);
        } catch (IOException e) {
            throw new IOException("Cannot read " + path + ": " + e.getMessage() + ". Correct the path", e);
        }
        if (bytes.length > MAX_BYTES) {
            throw new IOException(path + " has more than " + MAX_BYTES + " bytes. Use a smaller file");
        }
        return new PemFile(path, bytes);
    }

    /** Returns all certificates; at least one. */
    public List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks()) {
            if (block.label().equals("CERTIFICATE")) {
                certificates.add(certificate(block, certificates.size() + 1));
            }
        }
        if (certificates.isEmpty()) {
            throw problem("it contains no certificate. It must have a block '-----BEGIN CERTIFICATE-----'");
        }
        return certificates;
    }

    private X509Certificate certificate(Block block, int number) throws IOException {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(block.content()));
        } catch (GeneralSecurityException | RuntimeException e) {
            if (String.valueOf(e.getMessage()).contains("Empty issuer")) {
                throw problem(
                        "certificate " + number + " in it has an empty issuer, which Java rejects (RFC 5280,"
                                + " §4.1.2.4). Give it or its authority a subject, such as a commonName in"
                                + " cert-manager",
                        e);
            }
            // The parsers of the JDK throw unchecked exceptions for some damaged input.
            throw problem(
                    "certificate " + number + " in it is damaged or not supported" + reasonOf(e) + ". Create it again",
                    e);
        }
    }

    /** Returns the reason of the JDK in parentheses, without its class names, or nothing if it gives none. */
    private static String reasonOf(Exception failure) {
        String reason = failure.getMessage();
        return reason == null || failure instanceof RuntimeException
                ? ""
                : " (" + reason.replaceAll("\\bjava\\.[\\w.]+Exception(: )?", "") + ")";
    }

    /** Returns the first private key: PKCS#8, PKCS#1 (RSA) or SEC1 (EC). */
    public PrivateKey privateKey() throws IOException {
        return PemKeys.privateKey(this);
    }

    /** Returns the first public key: X.509, PKCS#1 (RSA), or that of a certificate. */
    public PublicKey publicKey() throws IOException {
        return PemKeys.publicKey(this);
    }

    boolean sameContent(PemFile other) {
        return path.equals(other.path) && Arrays.equals(bytes, other.bytes);
    }

    /** Returns whether the file contains DER, which begins with a sequence, instead of text. */
    boolean isDer() {
        return bytes.length > 0 && bytes[0] == 0x30;
    }

    /** Returns the whole file. Do not modify the array. */
    public byte[] bytes() {
        return bytes;
    }

    /**
     * Returns all blocks.
     *
     * @throws IOException if a block is not complete, for example because the file is still being written
     */
    List<Block> blocks() throws IOException {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        List<Block> blocks = new ArrayList<>();
        Matcher begin = START.matcher(text);
        Matcher start = LABEL.matcher(text);
        int position = 0;
        while (begin.find(position)) {
            // Other programs skip such a block. If it is a revocation list, that would grant access.
            if (!begin.group(1).isEmpty() || (position > 0 && begin.start() == position)) {
                throw problem("block " + (blocks.size() + 1) + " does not start a line. Move its '" + BEGIN
                        + "' to the start of a line, or put '#' before it");
            }
            if (!start.region(begin.end(), text.length()).lookingAt()) {
                throw problem("the first line of block " + (blocks.size() + 1) + " is damaged. Write the file again");
            }
            String label = start.group(1);
            String last = "-----END " + label + DASHES;
            int end = text.indexOf(last, start.end());
            if (end < 0) {
                throw problem("it ends within a block (" + BEGIN + label + "). Write the file completely");
            }
            blocks.add(new Block(label, decode(label, text.substring(start.end(), end))));
            position = end + last.length();
        }
        return blocks;
    }

    private byte[] decode(String label, String body) throws IOException {
        if (body.contains("ENCRYPTED")) {
            throw passwordProblem();
        }
        try {
            return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw problem("its block " + label + " is damaged, or has a comment inside. Write the file again", e);
        }
    }

    IOException passwordProblem() {
        return problem("the key is encrypted with a password. Decrypt it: openssl pkey -in FILE -out NEW-FILE");
    }

    /** Returns an exception with the path of this file. */
    IOException problem(String why) {
        return new IOException(text(why));
    }

    IOException problem(String why, Throwable cause) {
        return new IOException(text(why), cause);
    }

    private String text(String why) {
        return "Cannot use " + path + ": " + why;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
