package io.jangada.kv.encoding;

import io.jangada.kv.auth.AuthState.Settings;
import io.jangada.kv.auth.EndedToken;
import io.jangada.kv.auth.Role;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.Permission;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of users, roles and settings in the records of a store. docs/internals/formats/store.md describes every
 * byte.
 */
public final class AuthRecords {
    private static final int ENABLED = 1;
    private static final int UPGRADED = 2;

    private AuthRecords() {}

    private static int codeOf(Permission.Type type) {
        return switch (type) {
            case READ -> 0;
            case WRITE -> 1;
            case READWRITE -> 2;
        };
    }

    /** Reads a permission that {@link #write} has written. */
    public static Permission readPermission(CommandReader in) {
        Permission.Type type = switch (in.octet()) {
            case 0 -> Permission.Type.READ;
            case 1 -> Permission.Type.WRITE;
            case 2 -> Permission.Type.READWRITE;
            default -> throw in.wrong("unknown type of a permission");
        };
        return new Permission(type, in.bytes(), in.bytes());
    }

    /** Writes a permission. */
    public static void write(CommandWriter out, Permission permission) {
        out.octet(codeOf(permission.type()));
        out.bytes(permission.key());
        out.bytes(permission.rangeEnd());
    }

    /** Encodes the settings without the key for tokens, which has a record of its own. */
    public static byte[] encode(Settings settings) {
        return CommandWriter.encode(out -> {
            out.octet((settings.enabled() ? ENABLED : 0) | (settings.upgraded() ? UPGRADED : 0));
            out.number(settings.revision());
        });
    }

    /** Decodes settings. */
    public static Settings settings(byte[] record, Bytes tokenKey) {
        CommandReader in = new CommandReader(record);
        int flags = in.flags(ENABLED | UPGRADED);
        return new Settings((flags & ENABLED) != 0, in.number(), tokenKey, (flags & UPGRADED) != 0);
    }

    /** Encodes a user without the name, which is part of the record's key. */
    public static byte[] encode(User user) {
        return CommandWriter.encode(out -> {
            out.bytes(Bytes.of(user.passwordHash()));
            out.number(user.since());
            out.number(user.roles().size());
            user.roles().forEach(role -> out.bytes(Bytes.of(role)));
            if (user.number() != 0) {
                out.number(user.number());
            }
        });
    }

    /** Decodes a user. */
    public static User user(String name, byte[] record) {
        CommandReader in = new CommandReader(record);
        String passwordHash = in.bytes().toString();
        long since = in.number();
        int count = in.count();
        List<String> roles = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            roles.add(in.bytes().toString());
        }
        return new User(name, passwordHash, since, roles, in.hasMore() ? in.number() : 0);
    }

    /** Encodes the permissions of a role. */
    public static byte[] encode(Role role) {
        return CommandWriter.encode(out -> {
            out.number(role.permissions().size());
            role.permissions().forEach(permission -> write(out, permission));
        });
    }

    /** Decodes a role. */
    public static Role role(String name, byte[] record) {
        CommandReader in = new CommandReader(record);
        int count = in.count();
        List<Permission> permissions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            permissions.add(readPermission(in));
        }
        return new Role(name, permissions);
    }

    /** Encodes the end of a token's validity. */
    public static byte[] encode(long expiresAt) {
        return CommandWriter.encode(out -> out.number(expiresAt));
    }

    /** Decodes the end of a token's validity. */
    public static long expiry(byte[] record) {
        return new CommandReader(record).number();
    }

    /** Encodes a logout. */
    public static byte[] encode(EndedToken token) {
        return CommandWriter.encode(out -> {
            out.number(token.user());
            out.number(token.expiresAt());
        });
    }

    /** Decodes a logout. */
    public static EndedToken endedToken(byte[] record) {
        CommandReader in = new CommandReader(record);
        return new EndedToken(in.number(), in.number());
    }
}
