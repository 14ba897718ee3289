package io.jangada.spring;

import java.lang.reflect.RecordComponent;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds the mistakes that Spring Boot ignores or does not explain. An unknown variable can belong to the application.
 * So it stops the start only if it would leave connections without their TLS.
 */
record PropertyNames(ConfigurableEnvironment environment) {
    /** The names of other programs. The starter depends on none of them, so a test compares this with the manual. */
    private static final Pattern FOREIGN = Pattern.compile("""
            # The system properties of the library, the launcher and the tests
            jangada\\.(skipEntries|terminal|log\\.level|password\\.rounds|seeds\\.percent|(bench|lab|server)\\..*)
            # Kubernetes describes each service
            | JANGADA(\\w*_)?(SERVICE_(HOST|PORT\\w*)|PORT_\\d+_(TCP|UDP|SCTP)\\w*)
            | JANGADA_(
                # The launcher and the command line
                ARGUMENTS|HOME|JAVA|JAVA_OPTS|MEMORY|MVN|CLI_JAR|SERVER_JAR|STARTED_FILE
                | ADMIN|ADMIN_SECRET|(ADMIN_)?(CACERT|CERT|KEY)|ENDPOINTS|USER|PASSWORD
                # The server
                | NAME|DATA_DIR|WAL_DIR|MEMBERS_MOVED|HEARTBEAT_INTERVAL|ELECTION_TIMEOUT|SLOW_REQUEST|CORS
                | (ADVERTISE|AUTH|AUTO_COMPACTION|BACKUP|ENABLE|INITIAL|LOG|MAX|QUOTA|REPORTED|WATCH)_\\w+
                | LISTEN_\\w+_URLS|CONSOLE\\w*|SNAPSHOT_(COUNT|BYTES|CATCHUP_ENTRIES)
                | (PEER_)?(CLIENT_)?((CERT|KEY|TRUSTED_CA|CRL)_FILE|CERT_AUTH|CERT_ALLOWED_(CN|HOSTNAME)|AUTO_TLS)
                | TLS_(MIN|MAX)_VERSION|CIPHER_SUITES|REQUIRE_TLS|SECRET_FILE|PEER_ALLOW_PLAIN_TEXT)
            """, Pattern.COMMENTS);

    static boolean isForeign(String name, @Nullable Object value) {
        return FOREIGN.matcher(name).matches()
                || (name.matches("JANGADA\\w*_PORT") && String.valueOf(value).contains(":"));
    }

    /** Spring would take these variables for invalid values of {@code jangada.members}. */
    private void hideCollisions() {
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        if (environment.getPropertySources().get(name) instanceof SystemEnvironmentPropertySource source) {
            Map<String, Object> others = new HashMap<>(source.getSource());
            if (others.entrySet()
                    .removeIf(each -> each.getKey().startsWith("JANGADA_MEMBERS_")
                            && isForeign(each.getKey(), each.getValue()))) {
                environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, others));
            }
        }
    }

    void check() {
        hideCollisions();
        if (!environment.getProperty("jangada.members", "").isEmpty()) {
            throw BuilderSettings.invalid(
                    "members",
                    environment.getProperty("jangada.members"),
                    "It needs ids, as in jangada.members.1. For a list of addresses, set jangada-group.members");
        }
        Set<String> known = new TreeSet<>();
        collect("jangada", JangadaProperties.class, known);
        collect(GroupProperties.PREFIX, GroupProperties.class, known);
        collect(CoordinationProperties.PREFIX, CoordinationProperties.class, known);
        for (String source : List.of(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)) {
            if (environment.getPropertySources().get(source) instanceof EnumerablePropertySource<?> all) {
                for (String name : all.getPropertyNames()) {
                    String plain = asVariable(name, "").replaceAll("(_|\\[)[0-9]+[]_]?$", "");
                    if (plain.startsWith("JANGADA")
                            && !known.contains(plain)
                            && !isForeign(name, all.getProperty(name))) {
                        reportUnknown(name, plain);
                    }
                }
            }
        }
    }

    private void reportUnknown(String name, String plain) {
        String tls = plain.contains("CLIENT") || plain.contains("COORDINATION")
                ? CoordinationProperties.PREFIX + ".client-tls"
                : "jangada.tls";
        if (plain.matches(".*(TLS|TSL|SSL|CERT|BUNDLE).*")
                && Stream.of(".bundle", ".certificate")
                        .noneMatch(key -> Binder.get(environment)
                                .bind(tls + key, String.class)
                                .isBound())) {
            throw new IllegalStateException("Cannot start: " + name + " is unknown, and TLS is off. Set "
                    + asVariable(tls, "") + "_BUNDLE, or _CERTIFICATE, _KEY and _AUTHORITIES. Otherwise rename it");
        }
        LoggerFactory.getLogger(PropertyNames.class)
                .warn("{} is no property of Jangada's starter. Check its spelling", name);
    }

    private static void collect(String name, Class<?> type, Set<String> known) {
        if (type.isRecord()) {
            for (RecordComponent part : type.getRecordComponents()) {
                collect(name + "." + part.getName().replaceAll("([A-Z])", "-$1"), part.getType(), known);
            }
        } else {
            Collections.addAll(known, asVariable(name, ""), asVariable(name, "_"));
        }
    }

    private static String asVariable(String name, String forHyphen) {
        return name.toUpperCase(Locale.ROOT).replace('.', '_').replace("-", forHyphen);
    }
}
