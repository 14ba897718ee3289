package io.jangada.spring;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Stops the start if a property is set that no bean of the starter reads. It needs only the definitions of the beans,
 * so no node has started yet. A property that is empty or false counts as not set.
 */
record UnusedProperties(Binder binder, BeanFactory beans) {
    private static final String COORDINATION = CoordinationProperties.PREFIX;
    private static final String ALONE = COORDINATION + ".alone";
    private static final String CONNECT_TO = COORDINATION + ".connect-to";
    private static final String ROLES = COORDINATION + ".roles";
    private static final String SHUTDOWN = "jangada.shutdown-timeout";

    /** Returns whether the properties of a node belong to a state machine, a host or an object. */
    static boolean startsNode(BeanFactory beans) {
        return Stream.of("jangadaNode", "jangadaHost", "jangadaObject").anyMatch(beans::containsBean);
    }

    void check() {
        List<String> node = setIn("jangada", JangadaProperties.class);
        node.addAll(setIn(GroupProperties.PREFIX, GroupProperties.class));
        List<String> shutdown = node.remove(SHUTDOWN) ? List.of(SHUTDOWN) : List.of();
        List<String> unread = startsNode(beans) ? List.of() : node;
        boolean hasNode = beans.containsBean("jangadaShutdown");
        if (valueOf(COORDINATION + ".enabled", Bindable.of(Boolean.class), true)) {
            checkCoordination(setIn(COORDINATION, CoordinationProperties.class), unread);
        } else if (!hasNode && !beans.containsBean("jangadaHostHealth")) {
            // The application has switched off its only use of the starter.
            return;
        }
        if (!beans.containsBean("jangadaCoordination")) {
            refuse(unread, "the starter starts no node: the application has no state machine, or builds its own node");
        }
        if (!hasNode) {
            refuse(shutdown, "the application has no RaftNode bean. A host and a Coordination have their own limits");
            if (isSet(NodeLiveness.PROPERTY, boolean.class) && !beans.containsBean("jangadaCoordinationLiveness")) {
                refuse(List.of(NodeLiveness.PROPERTY), "the application has no RaftNode bean and no Coordination");
            }
        }
    }

    private void checkCoordination(List<String> own, List<String> unread) {
        if (own.remove(ROLES) && !beans.containsBean("jangadaLeaderRoles")) {
            refuse(List.of(ROLES), "it needs jangada-coordination and Spring Integration on the class path");
        }
        if (!beans.containsBean("jangadaCoordination")) {
            if (beans.containsBean("jangadaLockProvider")) {
                own.remove(COORDINATION + ".grace-period");
            }
            refuse(own, "the application defines its own Coordination, or lacks the dependency jangada-coordination");
        } else if (own.contains(ALONE)) {
            own.removeIf(name -> !name.matches(".*[.](connect-to|serve-clients|client-).*"));
            own.addAll(unread);
            refuse(own, ALONE + "=true makes this instance its own group. In production, remove " + ALONE);
        } else if (own.contains(CONNECT_TO) && !unread.contains(GroupProperties.MEMBERS)) {
            refuse(
                    unread.stream()
                            .filter(name -> !name.matches(".*[.](secret|insecure|accept-plain-text)"))
                            .toList(),
                    CONNECT_TO + " makes this instance a remote client. On a member, remove " + CONNECT_TO);
        }
    }

    private static void refuse(List<String> ignored, String reason) {
        if (!ignored.isEmpty()) {
            String names = String.join(", ", ignored);
            throw new IllegalStateException(
                    "Cannot start: " + names + " would have no effect, because " + reason + ". To start without "
                            + (ignored.size() == 1 ? "this property, remove it" : "these properties, remove them"));
        }
    }

    /** Returns the names of the properties of a record that are set, except the switch {@code enabled}. */
    private List<String> setIn(String prefix, Class<?> type) {
        List<String> names = new ArrayList<>();
        for (RecordComponent part : type.getRecordComponents()) {
            String name =
                    prefix + "." + part.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
            if (part.getType().isRecord()) {
                names.addAll(setIn(name, part.getType()));
            } else if (!part.getName().equals("enabled") && isSet(name, part.getType())) {
                names.add(name);
            }
        }
        return names;
    }

    private boolean isSet(String name, Class<?> type) {
        if (type == boolean.class) {
            return valueOf(name, Bindable.of(Boolean.class), false);
        } else if (type == Map.class) {
            return valueOf(name, Bindable.mapOf(String.class, String.class), Map.of()).values().stream()
                    .anyMatch(value -> !value.isBlank());
        } else if (type == List.class) {
            return !valueOf(name, Bindable.listOf(String.class), List.of()).isEmpty();
        }
        return !valueOf(name, Bindable.of(String.class), "").isBlank();
    }

    private <T> T valueOf(String name, Bindable<T> type, T absent) {
        return binder.bind(name, type).orElseGet(() -> absent);
    }
}
