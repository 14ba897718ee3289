package io.jangada.objects.json;

import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The values of the fields that a stored object lacks, because they were added later. Immutable. */
public record Defaults(Map<Object, JsonNode> byClass) {
    /** Gives no field a value. */
    public static final Defaults NONE = new Defaults(Map.of());

    /** Returns whether these defaults have all of the others, with the same values. */
    public boolean includes(Defaults other) {
        return other == this
                || other.byClass.entrySet().stream().allMatch(owner -> {
                    JsonNode own = byClass.getOrDefault(owner.getKey(), MissingNode.getInstance());
                    return owner.getValue()
                            .propertyStream()
                            .allMatch(field -> field.getValue().equals(own.get(field.getKey())));
                });
    }

    boolean covers(Binding owner) {
        return byClass.containsKey(owner);
    }

    JsonNode of(Binding owner) {
        return byClass.getOrDefault(owner, MissingNode.getInstance());
    }
}
