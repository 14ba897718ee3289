package io.jangada.server.data;

import io.jangada.api.ClusterId;
import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.GroupErrors;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ServerConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The file {@code MEMBER} in a data folder. It contains the {@link Identity} of its server, with one {@code key=value}
 * on each line. It is written at the first start, and only the name can change. Later starts therefore need no list of
 * members, which may have changed.
 *
 * <p>The last line is a checksum of the other lines. Older program versions neither write nor check it.
 */
public final class IdentityFile {
    private static final String FILE = ServerConfig.IDENTITY_FILE;
    private static final String FORMAT = "1";
    private static final String CHECKSUM = "crc32c=";
    private static final String NEW_BACKUP_DEFAULT = "backup-format=by-command";

    private final Path file;

    public IdentityFile(Path folder) {
        this.file = folder.resolve(FILE);
    }

    /**
     * Returns the identity; empty if the folder has none yet.
     *
     * @throws IOException if the file is invalid; the message says why and what to do
     */
    public Optional<Identity> read() throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Map<String, String> fields = new HashMap<>();
        for (String line : checkedLines()) {
            int equals = line.indexOf('=');
            if (equals > 0) {
                fields.put(line.substring(0, equals), line.substring(equals + 1));
            }
        }
        String format = fields.getOrDefault("format", "");
        if (!format.equals(FORMAT)) {
            throw new IOException("the file " + file + " has format '" + format + "', but this program reads only "
                    + FORMAT + ". Use the version that wrote it, or restore the file");
        }
        try {
            String membership = field(fields, "membership");
            return Optional.of(new Identity(
                    new ClusterId(HexFormat.fromHexDigitsToLong(field(fields, "cluster"))),
                    NodeId.of(HexFormat.fromHexDigitsToLong(field(fields, "member"))),
                    field(fields, "name"),
                    field(fields, "token"),
                    membership.isEmpty()
                            ? Membership.NONE
                            : MembershipCodec.decode(HexFormat.of().parseHex(membership))));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the file " + file + " is damaged (" + e.getMessage() + "). To continue, "
                            + GroupErrors.replaceMember(),
                    e);
        }
    }

    /** Returns whether a release before 0.4.0 has created the folder. Its backups keep Jangada's format by default. */
    public boolean keepsBackupFormat() {
        try {
            return !checkedLines().contains(NEW_BACKUP_DEFAULT);
        } catch (IOException e) {
            return false; // The folder is new, or the start reports the file.
        }
    }

    private List<String> checkedLines() throws IOException {
        byte[] content = Files.readAllBytes(file);
        // In this character set, each byte is one character. So the position is correct, and any byte can be decoded.
        int sum = new String(content, StandardCharsets.ISO_8859_1).lastIndexOf("\n" + CHECKSUM) + 1;
        if (sum > 0) {
            String stored = new String(content, sum, content.length - sum, StandardCharsets.UTF_8).strip();
            String expected = CHECKSUM + checksum(content, sum);
            if (!stored.equals(expected)) {
                throw new IOException("the file " + file + " is damaged: its last line is '" + stored
                        + "', but should be '" + expected + "'. To continue, " + GroupErrors.replaceMember());
            }
        }
        return new String(content, StandardCharsets.UTF_8).lines().toList();
    }

    private static String checksum(byte[] content, int length) {
        CRC32C sum = new CRC32C();
        sum.update(content, 0, length);
        return HexFormat.of().toHexDigits((int) sum.getValue());
    }

    private static String field(Map<String, String> fields, String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the line '" + name + "=' is missing");
        }
        return value;
    }

    /** Writes the identity atomically and durably. */
    public void write(Identity identity) throws IOException {
        boolean keepsFormat = keepsBackupFormat();
        String membership =
                identity.initial().isNone() ? "" : HexFormat.of().formatHex(MembershipCodec.encode(identity.initial()));
        String text = "format=" + FORMAT
                + "\ncluster=" + identity.cluster()
                + "\nmember=" + identity.self()
                + "\nname=" + identity.name()
                + "\ntoken=" + identity.token()
                + "\nmembership=" + membership + "\n" + (keepsFormat ? "" : NEW_BACKUP_DEFAULT + "\n");
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        String lastLine = CHECKSUM + checksum(content, content.length) + "\n";
        DurableFiles.replace(file, (text + lastLine).getBytes(StandardCharsets.UTF_8));
    }
}
