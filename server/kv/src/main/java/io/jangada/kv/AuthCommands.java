package io.jangada.kv;

import io.jangada.kv.encoding.AuthRecords;
import io.jangada.kv.encoding.CommandReader;
import io.jangada.kv.encoding.CommandWriter;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import java.util.ArrayList;
import java.util.List;

/** The encoding of {@link AuthRequest} in commands. */
final class AuthCommands {
    private static final int ENABLE = 1;
    private static final int DISABLE = 2;
    private static final int SET_TOKEN_KEY = 3;
    private static final int EXTEND_TOKENS = 4;
    private static final int ADD_USER = 5;
    private static final int DELETE_USER = 6;
    private static final int CHANGE_PASSWORD = 7;
    private static final int GRANT_ROLE = 8;
    private static final int REVOKE_ROLE = 9;
    private static final int ADD_ROLE = 10;
    private static final int DELETE_ROLE = 11;
    private static final int GRANT_PERMISSION = 12;
    private static final int REVOKE_PERMISSION = 13;
    private static final int UPGRADE = 14;
    private static final int END_TOKEN = 15;

    private AuthCommands() {}

    static void write(CommandWriter out, AuthRequest request) {
        if (request instanceof AuthRequest.Enable enable) {
            out.octet(ENABLE);
            out.bytes(enable.tokenKey());
        } else if (request instanceof AuthRequest.Disable) {
            out.octet(DISABLE);
        } else if (request instanceof AuthRequest.SetTokenKey key) {
            out.octet(SET_TOKEN_KEY);
            out.bytes(key.tokenKey());
        } else if (request instanceof AuthRequest.ExtendTokens tokens) {
            out.octet(EXTEND_TOKENS);
            out.number(tokens.expiresAt());
            out.number(tokens.now());
            out.number(tokens.ids().size());
            tokens.ids().forEach(out::bytes);
        } else if (request instanceof AuthRequest.AddUser add) {
            texts(out, ADD_USER, add.name(), add.passwordHash());
        } else if (request instanceof AuthRequest.DeleteUser delete) {
            texts(out, DELETE_USER, delete.name());
        } else if (request instanceof AuthRequest.ChangePassword change) {
            texts(out, CHANGE_PASSWORD, change.name(), change.passwordHash());
        } else if (request instanceof AuthRequest.GrantRole grant) {
            texts(out, GRANT_ROLE, grant.user(), grant.role());
        } else if (request instanceof AuthRequest.RevokeRole revoke) {
            texts(out, REVOKE_ROLE, revoke.user(), revoke.role());
        } else if (request instanceof AuthRequest.AddRole add) {
            texts(out, ADD_ROLE, add.name());
        } else if (request instanceof AuthRequest.DeleteRole delete) {
            texts(out, DELETE_ROLE, delete.name());
        } else if (request instanceof AuthRequest.GrantPermission grant) {
            texts(out, GRANT_PERMISSION, grant.role());
            AuthRecords.write(out, grant.permission());
        } else if (request instanceof AuthRequest.RevokePermission revoke) {
            texts(out, REVOKE_PERMISSION, revoke.role());
            out.bytes(revoke.key());
            out.bytes(revoke.rangeEnd());
        } else if (request instanceof AuthRequest.Upgrade) {
            out.octet(UPGRADE);
        } else if (request instanceof AuthRequest.EndToken end) {
            texts(out, END_TOKEN, end.user());
            out.bytes(end.id());
            out.number(end.expiresAt());
            out.number(end.now());
        }
    }

    private static void texts(CommandWriter out, int kind, String... texts) {
        out.octet(kind);
        for (String text : texts) {
            out.bytes(Bytes.of(text));
        }
    }

    static AuthRequest read(CommandReader in) {
        int kind = in.octet();
        return switch (kind) {
            case ENABLE -> new AuthRequest.Enable(in.bytes());
            case DISABLE -> new AuthRequest.Disable();
            case SET_TOKEN_KEY -> new AuthRequest.SetTokenKey(in.bytes());
            case EXTEND_TOKENS -> extendTokens(in);
            case ADD_USER -> new AuthRequest.AddUser(text(in), text(in));
            case DELETE_USER -> new AuthRequest.DeleteUser(text(in));
            case CHANGE_PASSWORD -> new AuthRequest.ChangePassword(text(in), text(in));
            case GRANT_ROLE -> new AuthRequest.GrantRole(text(in), text(in));
            case REVOKE_ROLE -> new AuthRequest.RevokeRole(text(in), text(in));
            case ADD_ROLE -> new AuthRequest.AddRole(text(in));
            case DELETE_ROLE -> new AuthRequest.DeleteRole(text(in));
            case GRANT_PERMISSION -> new AuthRequest.GrantPermission(text(in), AuthRecords.readPermission(in));
            case REVOKE_PERMISSION -> new AuthRequest.RevokePermission(text(in), in.bytes(), in.bytes());
            case UPGRADE -> new AuthRequest.Upgrade();
            case END_TOKEN -> new AuthRequest.EndToken(text(in), in.bytes(), in.number(), in.number());
            default -> throw in.wrong("unknown change of users and roles, type " + kind);
        };
    }

    private static AuthRequest extendTokens(CommandReader in) {
        long expiresAt = in.number();
        long now = in.number();
        int count = in.count();
        List<Bytes> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(in.bytes());
        }
        return new AuthRequest.ExtendTokens(ids, expiresAt, now);
    }

    private static String text(CommandReader in) {
        return in.bytes().toString();
    }
}
