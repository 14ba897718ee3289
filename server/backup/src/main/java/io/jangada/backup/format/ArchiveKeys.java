package io.jangada.backup.format;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import io.jangada.api.internal.FileErrors;
import io.jangada.backup.store.ArchiveException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Keys of age (age-encryption.org/v1): the public ones of a server, or the secret ones of a command. */
public final class ArchiveKeys {
    public static final ArchiveKeys NONE = new ArchiveKeys(List.of());

    /** The explicit choice to write plain text, even to an encrypted archive. */
    public static final ArchiveKeys PLAIN_TEXT = new ArchiveKeys(List.of());

    private static final Pattern SECRET = Pattern.compile("AGE-SECRET-KEY-1[0-9A-Z]+");
    private static final int MAX_FILE_BYTES = 1 << 20;

    private final List<String> keys;

    /** Creating the readers takes longer than decrypting a segment. */
    private @Nullable List<RecipientStanzaReader> readers;

    private ArchiveKeys(List<String> keys) {
        this.keys = keys;
    }

    /** Throws {@link IllegalArgumentException} if a key is invalid. The message does not repeat the key. */
    public static ArchiveKeys ofPublic(List<String> keys) {
        if (keys.equals(List.of("none"))) {
            return PLAIN_TEXT;
        }
        if (keys.stream().anyMatch(key -> key.toUpperCase(Locale.ROOT).contains("SECRET"))) {
            throw new IllegalArgumentException("it is a secret key, which no server should have. Set the public key,"
                    + " which 'age-keygen -y FILE' prints");
        }
        ArchiveKeys all = new ArchiveKeys(keys.stream().sorted().distinct().toList());
        try {
            if (keys.isEmpty()) {
                throw new ArchiveException("there is no key");
            }
            all.encrypt(OutputStream.nullOutputStream()).close();
            return all;
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "it is not a public key of age. Copy the whole text that 'age-keygen -y FILE' prints: age1…");
        }
    }

    /** Reads the secret keys in files of {@code age-keygen}. */
    public static ArchiveKeys ofSecretFiles(List<Path> files) throws ArchiveException {
        List<String> keys = new ArrayList<>();
        for (Path file : files) {
            if (SECRET.matcher(file.toString()).find()) {
                throw new ArchiveException(
                        "--identity needs the name of a file, and not the key. Write the key to one");
            }
            try (InputStream in = Files.newInputStream(file)) {
                // Windows saves text as UTF-16, in which each other byte is 0.
                String text = new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1).replace("\0", "");
                List<String> found =
                        SECRET.matcher(text).results().map(key -> key.group()).toList();
                if (Age.readers(found).isEmpty()) {
                    throw new GeneralSecurityException();
                }
                keys.addAll(found);
            } catch (IOException e) {
                String problem = "cannot read the key " + file + " (--identity)";
                throw new ArchiveException(
                        e instanceof NoSuchFileException
                                ? problem + ": there is no such file. Correct the path"
                                : FileErrors.explained(problem, e));
            } catch (GeneralSecurityException | RuntimeException e) {
                throw new ArchiveException("the file " + file + " (--identity) has no valid secret key"
                        + " (AGE-SECRET-KEY-1…). Name the file that age-keygen has written");
            }
        }
        return new ArchiveKeys(keys);
    }

    /** Returns a number that changes with the public keys; 0 if there are none. */
    public int tag() {
        return keys.isEmpty() ? 0 : keys.hashCode() | 1;
    }

    OutputStream encrypt(OutputStream target) throws IOException {
        return keys.isEmpty() ? target : Age.encrypt(keys, target);
    }

    /** @param source must fill each buffer that it is given, unless it ends */
    synchronized InputStream decrypt(ArchiveObject object, InputStream source) throws IOException {
        if (keys.isEmpty()) {
            throw new ArchiveException("the archive is encrypted. Name the file with its secret key: --identity FILE");
        }
        return Age.decrypt(this, object, source);
    }

    /** Only this class loads the library. */
    private static final class Age {
        private Age() {}

        static OutputStream encrypt(List<String> keys, OutputStream target) throws IOException {
            try {
                List<RecipientStanzaWriter> writers = new ArrayList<>();
                for (String key : keys) {
                    writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key));
                }
                return Channels.newOutputStream(new StandardEncryptingChannelFactory()
                        .newEncryptingChannel(Channels.newChannel(target), writers));
            } catch (GeneralSecurityException e) {
                throw new ArchiveException(
                        "cannot encrypt the backup: " + e.getClass().getSimpleName());
            }
        }

        static List<RecipientStanzaReader> readers(List<String> keys) throws GeneralSecurityException {
            List<RecipientStanzaReader> readers = new ArrayList<>();
            for (String key : keys) {
                readers.add(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(key));
            }
            return readers;
        }

        static InputStream decrypt(ArchiveKeys secret, ArchiveObject object, InputStream source) throws IOException {
            try {
                if (secret.readers == null) {
                    secret.readers = readers(secret.keys);
                }
                return Channels.newInputStream(new StandardDecryptingChannelFactory()
                        .newDecryptingChannel(Channels.newChannel(source), secret.readers));
            } catch (UnsupportedRecipientStanzaException e) {
                throw new DamagedObjectException(
                        object,
                        "is encrypted for another key, or its start is altered. Add --identity with the file of the"
                                + " key that was in backup-public-key at "
                                + object.to().time());
            } catch (GeneralSecurityException e) {
                throw new IOException("its header is invalid", e);
            }
        }
    }
}
