package io.jangada.kv.auth;

import io.jangada.kv.model.Permission;
import java.util.List;

/** A role with its permissions, ordered by key. */
public record Role(String name, List<Permission> permissions) {
    public Role {
        permissions = List.copyOf(permissions);
    }
}
