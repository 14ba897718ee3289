package io.jangada.server.config;

import static io.jangada.server.config.SettingScopes.Rule.EQUAL;
import static io.jangada.server.config.SettingScopes.Rule.GRANTS;
import static io.jangada.server.config.SettingScopes.Rule.LIMITS;
import static io.jangada.server.config.SettingScopes.Rule.REPORTED;

import java.util.List;
import java.util.function.BiFunction;

/** Separates the settings of one member from those that the members must share. */
public final class SettingScopes {
    /** The settings that the members announce and compare. */
    public static final List<Shared> SHARED = List.of(
            new Shared(Setting.LISTEN_CLIENT_URLS, GRANTS, SettingItems::plainTextBeyondLoopback),
            new Shared(Setting.TRUSTED_CA_FILE, LIMITS, SettingItems::authorities),
            new Shared(Setting.CLIENT_CERT_AUTH, GRANTS, SettingItems::ofSwitch),
            new Shared(Setting.CLIENT_CERT_ALLOWED_CN, LIMITS, SettingItems::names),
            new Shared(Setting.CLIENT_CERT_ALLOWED_HOSTNAME, LIMITS, SettingItems::names),
            new Shared(Setting.CLIENT_CRL_FILE, LIMITS, SettingItems::file),
            new Shared(Setting.CIPHER_SUITES, LIMITS, SettingItems::names),
            new Shared(Setting.TLS_MIN_VERSION, LIMITS, SettingItems::names),
            new Shared(Setting.CORS, GRANTS, SettingItems::names),
            new Shared(Setting.CONSOLE_WITHOUT_AUTH, GRANTS, SettingItems::ofSwitch),
            new Shared(Setting.AUTH_TOKEN, EQUAL, SettingItems::tokens),
            new Shared(Setting.AUTH_TOKEN_TTL, REPORTED, SettingItems::number),
            new Shared(Setting.PEER_TRUSTED_CA_FILE, LIMITS, SettingItems::authorities),
            new Shared(Setting.PEER_CERT_ALLOWED_CN, LIMITS, SettingItems::names),
            new Shared(Setting.PEER_CERT_ALLOWED_HOSTNAME, LIMITS, SettingItems::names),
            new Shared(Setting.PEER_CRL_FILE, LIMITS, SettingItems::file),
            new Shared(Setting.PEER_ALLOW_PLAIN_TEXT, GRANTS, SettingItems::ofSwitch),
            new Shared(Setting.MAX_REQUEST_BYTES, REPORTED, SettingItems::number),
            new Shared(Setting.MAX_TXN_OPS, REPORTED, SettingItems::number),
            new Shared(Setting.AUTO_COMPACTION_RETENTION, REPORTED, SettingItems::history),
            new Shared(Setting.QUOTA_BACKEND_BYTES, REPORTED, SettingItems::number),
            new Shared(Setting.BACKUP_URL, LIMITS, SettingItems::archive),
            new Shared(Setting.BACKUP_PUBLIC_KEY, LIMITS, SettingItems::names),
            new Shared(Setting.BACKUP_RETENTION, EQUAL, SettingItems::time),
            new Shared(Setting.BACKUP_INTERVAL, REPORTED, SettingItems::time),
            new Shared(Setting.BACKUP_FULL_INTERVAL, REPORTED, SettingItems::time));

    private SettingScopes() {}

    /** A setting with its items: short words that are equal if the effect is equal. The default has none. */
    public record Shared(Setting setting, Rule rule, BiFunction<ServerConfig, Setting, List<String>> items) {}

    /** The rule that decides whether a new member is weaker than its cluster. */
    public enum Rule {
        /** Each item allows something, and a setting without items allows everything. */
        LIMITS,
        /** Each item allows something. */
        GRANTS,
        /** The items must be those of another member. */
        EQUAL,
        /** Never: a difference is only reported. */
        REPORTED;

        /** Returns whether these items allow something that all other members refuse. */
        public boolean isWeaker(List<String> own, List<List<String>> others) {
            boolean adds = own.stream().anyMatch(item -> others.stream().noneMatch(other -> other.contains(item)));
            return !others.isEmpty()
                    && switch (this) {
                        case LIMITS -> others.stream().noneMatch(List::isEmpty) && (own.isEmpty() || adds);
                        case GRANTS -> adds;
                        case EQUAL -> !others.contains(own);
                        case REPORTED -> false;
                    };
        }
    }

    /** The part of a setting that a new member takes from a running one. */
    public enum Scope {
        /** Nothing: the value identifies the member. */
        IDENTITY,
        /** Nothing, but the operator may want a similar address. */
        ADDRESS,
        /** The path, with the name of the new member. */
        PATH,
        /** The value. */
        COPIED
    }

    public static Scope of(Setting setting) {
        return switch (setting) {
            case NAME,
                    LISTEN_CLIENT_URLS,
                    ADVERTISE_CLIENT_URLS,
                    LISTEN_PEER_URLS,
                    INITIAL_ADVERTISE_PEER_URLS,
                    INITIAL_CLUSTER,
                    INITIAL_CLUSTER_STATE,
                    INITIAL_CLUSTER_TOKEN,
                    MEMBERS_MOVED -> Scope.IDENTITY;
            case LISTEN_CLIENT_HTTP_URLS, LISTEN_METRICS_URLS, CONSOLE_HOSTS -> Scope.ADDRESS;
            case DATA_DIR,
                    WAL_DIR,
                    LOG_OUTPUTS,
                    CERT_FILE,
                    KEY_FILE,
                    PEER_CERT_FILE,
                    PEER_KEY_FILE,
                    PEER_CLIENT_CERT_FILE,
                    PEER_CLIENT_KEY_FILE -> Scope.PATH;
            default -> Scope.COPIED;
        };
    }
}
