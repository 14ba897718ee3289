package io.jangada.kv.auth;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.Lease;
import io.jangada.kv.model.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of one user. The methods with the parameters {@code key} and {@code rangeEnd} interpret them as
 * {@link io.jangada.kv.model.RangeRequest} does. Immutable.
 */
public final class Access {
    /** Permits everything. */
    public static final Access ALL = new Access(true, 0, KeyRanges.of(List.of()), KeyRanges.of(List.of()));

    private final boolean root;
    private final long user;
    private final KeyRanges readable;
    private final KeyRanges writable;

    private Access(boolean root, long user, KeyRanges readable, KeyRanges writable) {
        this.root = root;
        this.user = user;
        this.readable = readable;
        this.writable = writable;
    }

    static Access of(User user, Map<String, Role> roles) {
        if (user.isRoot()) {
            return ALL;
        }
        List<Permission> all = new ArrayList<>();
        for (String name : user.roles()) {
            Role role = roles.get(name);
            if (role != null) {
                all.addAll(role.permissions());
            }
        }
        return new Access(
                false,
                user.number(),
                KeyRanges.of(all.stream()
                        .filter(permission -> permission.type().reads())
                        .toList()),
                KeyRanges.of(all.stream()
                        .filter(permission -> permission.type().writes())
                        .toList()));
    }

    /** Returns whether the user may do everything. */
    public boolean isRoot() {
        return root;
    }

    /** Returns whether the user may read all these keys. */
    public boolean mayRead(Bytes key, Bytes rangeEnd) {
        return root || readable.containsAll(key, rangeEnd);
    }

    /** Returns whether the user may change all these keys. */
    public boolean mayWrite(Bytes key, Bytes rangeEnd) {
        return root || writable.containsAll(key, rangeEnd);
    }

    /**
     * Returns whether the user may change all keys of a sorted set.
     *
     * @param ceiling returns the first key of the set from its argument on, or null. It is called at most once for each
     *     permission, and once more
     */
    public boolean mayWriteAll(Function<Bytes, @Nullable Bytes> ceiling) {
        return root || writable.containsAll(ceiling);
    }

    /** Returns whether the user may read all keys of a sorted set, which is given as for {@link #mayWriteAll}. */
    public boolean mayReadAll(Function<Bytes, @Nullable Bytes> ceiling) {
        return root || readable.containsAll(ceiling);
    }

    /** Returns whether the user may use a lease while it has no key. */
    public boolean owns(Lease lease) {
        return root || lease.owner() == Lease.NO_OWNER || lease.owner() == user;
    }

    /** Throws {@link KvException} with {@link KvError#PERMISSION_DENIED} unless the condition holds. */
    static void require(boolean permitted) {
        if (!permitted) {
            throw new KvException(KvError.PERMISSION_DENIED);
        }
    }
}
