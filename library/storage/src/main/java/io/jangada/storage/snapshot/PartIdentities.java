package io.jangada.storage.snapshot;

import io.jangada.core.model.NodeId;
import io.jangada.storage.file.FileNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Assigns identities to the new state files of one snapshot that need no digest. Not thread-safe.
 *
 * <p>Node, index and a counter are not unique alone: another group, a restored group or a copy of the folder can repeat
 * them. So each identity also has a new random number.
 */
public final class PartIdentities {
    static final int BYTES = 32;

    private static final String ASSIGNED_PREFIX = "00000000";

    private final NodeId node;
    private final long index;
    private final LongSupplier random;
    private final List<String> assigned = new ArrayList<>();

    public PartIdentities(NodeId node, long index, LongSupplier random) {
        this.node = node;
        this.index = index;
        this.random = random;
    }

    /** Returns a new identity in hexadecimal digits. */
    String next() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putInt(0).putInt(assigned.size());
        bytes.putLong(node.value()).putLong(index).putLong(random.getAsLong());
        String identity = HexFormat.of().formatHex(bytes.array());
        assigned.add(identity);
        return identity;
    }

    /** Returns the names in the log folder for all identities that this object has assigned. */
    public List<String> fileNames() {
        return assigned.stream().map(FileNames::part).toList();
    }

    /**
     * Returns whether the identity is certainly the SHA-256 of the content. One digest in 2<sup>32</sup> looks like an
     * assigned identity; each snapshot then computes it again.
     */
    static boolean isDigest(String identity) {
        return !identity.startsWith(ASSIGNED_PREFIX);
    }
}
