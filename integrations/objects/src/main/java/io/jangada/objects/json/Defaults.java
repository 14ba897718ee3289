package io.jangada.objects.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Map;

/** The values of the fields that a stored object lacks, because they were added later. Immutable. */
public record Defaults(Map<Object, JsonNode> byClass) {
    /** Gives no field a value. */
    public static final Defaults NONE = new Defaults(Map.of());

    JsonNode of(Binding owner) {
        return byClass.getOrDefault(owner, MissingNode.getInstance());
    }
}
