package io.jangada.server.auth;

import io.jangada.server.config.TokenSettings;
import io.jangada.transport.tls.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import org.jose4j.keys.HmacKey;
import org.jspecify.annotations.Nullable;

/**
 * The keys of JSON Web Tokens.
 *
 * @param method the algorithm in the header of a token, such as {@code RS256} (RFC 7518, RFC 8037)
 * @param signing null if this member only checks tokens
 */
record JwtKeys(String method, @Nullable Key signing, Key checking) {

    /**
     * Reads the files.
     *
     * @throws IllegalArgumentException if they cannot be used; the message says why and what to do
     */
    static JwtKeys read(TokenSettings.Jwt settings) {
        String method = settings.signMethod();
        if (!method.matches("(RS|PS|ES|HS)(256|384|512)|EdDSA")) {
            throw new IllegalArgumentException("unknown sign-method '" + method
                    + "'. Use RS256, PS256, ES256, HS256, or these with 384 or 512, or EdDSA");
        }
        try {
            return method.startsWith("HS")
                    ? secret(method, settings.privateKey())
                    : pair(method, settings.privateKey(), settings.publicKey());
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static JwtKeys secret(String method, @Nullable Path file) throws IOException {
        if (file == null) {
            throw new IllegalArgumentException(
                    "sign-method " + method + " needs the file with the shared secret as priv-key");
        }
        byte[] content = PemFile.read(file).bytes();
        if (content.length == 0) {
            throw new IllegalArgumentException("the key file " + file + " is empty. Write a random secret to it");
        }
        Key secret = new HmacKey(content);
        return new JwtKeys(method, secret, secret);
    }

    private static JwtKeys pair(String method, @Nullable Path privateFile, @Nullable Path publicFile)
            throws IOException {
        Key signing = privateFile == null
                ? null
                : suitable(method, PemFile.read(privateFile).privateKey(), privateFile);
        Key checking = publicFile == null
                ? publicKeyOf(signing)
                : suitable(method, PemFile.read(publicFile).publicKey(), publicFile);
        return new JwtKeys(method, signing, checking);
    }

    private static Key suitable(String method, Key key, Path file) {
        boolean suitable = switch (method) {
            case "ES256" -> curveBits(key) == 256;
            case "ES384" -> curveBits(key) == 384;
            case "ES512" -> curveBits(key) == 521;
            case "EdDSA" -> key instanceof EdECKey;
            default -> key instanceof RSAKey;
        };
        if (!suitable) {
            String type = key instanceof ECKey ? "EC with " + curveBits(key) + " bits" : key.getAlgorithm();
            throw new IllegalArgumentException("the key in " + file + " cannot be used for " + method + ": its type is "
                    + type + ". Choose another file or sign-method");
        }
        return key;
    }

    private static int curveBits(Key key) {
        return key instanceof ECKey ec ? ec.getParams().getCurve().getField().getFieldSize() : 0;
    }

    private static PublicKey publicKeyOf(@Nullable Key signing) {
        if (signing == null) {
            throw new IllegalArgumentException("there is no key. Add priv-key, or pub-key to only check tokens");
        }
        try {
            return PublicKeys.of(signing);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the private key contains no valid public key. Add pub-key", e);
        }
    }

    /** Does not contain the keys. */
    @Override
    public String toString() {
        return "JwtKeys[method=" + method + "]";
    }
}
