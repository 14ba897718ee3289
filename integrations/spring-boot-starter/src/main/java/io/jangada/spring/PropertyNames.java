package io.jangada.spring;

import java.lang.reflect.RecordComponent;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Finds the mistakes that Spring Boot ignores or does not explain. An unknown variable can belong to Kubernetes, the
 * launcher or the application. So it stops the start only if it would leave connections without their TLS.
 */
record PropertyNames(ConfigurableEnvironment environment) {
    void check() {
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
                    if (plain.startsWith("JANGADA") && !known.contains(plain)) {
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
                && Stream.of(".bundle", ".certificate").noneMatch(key -> Binder.get(environment)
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
