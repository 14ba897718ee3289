package io.jangada.objects.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Iterator;
import java.util.Map;

/** The values of the fields that a stored object lacks, because they were added later. Immutable. */
public record Defaults(Map<Object, JsonNode> byClass) {
    /** Gives no field a value. */
    public static final Defaults NONE = new Defaults(Map.of());

    /** Returns whether these defaults have all of the others, with the same values. */
    public boolean includes(Defaults other) {
        return other == this
                || other.byClass.entrySet().stream().allMatch(owner -> {
                    JsonNode own = byClass.getOrDefault(owner.getKey(), MissingNode.getInstance());
                    for (Iterator<String> fields = owner.getValue().fieldNames(); fields.hasNext(); ) {
                        String field = fields.next();
                        if (!owner.getValue().get(field).equals(own.get(field))) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    boolean covers(Binding owner) {
        return byClass.containsKey(owner);
    }

    JsonNode of(Binding owner) {
        return byClass.getOrDefault(owner, MissingNode.getInstance());
    }
}
