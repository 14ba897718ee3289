package io.jangada.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Decodes damaged manifests. They may come from another node, so a valid checksum proves nothing. */
class ManifestTest {
    private static final int CHUNK_BYTES = 1_000;

    private static SnapshotPart part(String name, int bytes) {
        PartHasher hasher = PartHasher.withDigest(CHUNK_BYTES);
        for (int at = 0; at < bytes; at += CHUNK_BYTES) {
            hasher.add(ByteBuffer.allocate(Math.min(CHUNK_BYTES, bytes - at)));
        }
        return hasher.finish(name);
    }

    @Test
    void aDamagedManifestIsRejectedOrConsistent() throws IOException {
        byte[] good = Manifest.of(List.of(part("one", 3_500), part("two", 10)), CHUNK_BYTES)
                .encoded();
        assertThat(Manifest.decode(good).encoded()).isEqualTo(good);
        Random random = new Random(3);
        for (int round = 0; round < 20_000; round++) {
            byte[] bad = Arrays.copyOf(good, random.nextInt(3) == 0 ? random.nextInt(good.length + 9) : good.length);
            for (int i = random.nextInt(4); i >= 0 && bad.length > 0; i--) {
                bad[random.nextInt(bad.length)] = (byte) random.nextInt();
            }
            try {
                // Any identity and checksum is possible, but sizes and names must be valid.
                Manifest manifest = Manifest.decode(bad);
                assertThat(manifest.contentBytes()).isGreaterThanOrEqualTo(bad.length);
                assertThat(manifest.parts()).allMatch(part -> part.name().matches("[A-Za-z0-9_-][A-Za-z0-9._-]*"));
            } catch (SnapshotFormatException e) {
                assertThat(e).hasMessageContaining("manifest");
            }
        }
    }

    @Test
    void invalidNamesAreRejected() {
        for (String name : List.of("", ".hidden", "a/b", "..", "x".repeat(129), "ä")) {
            assertThatThrownBy(() -> Manifest.of(
                            List.of(new SnapshotPart(name, 0, "0".repeat(64), CHUNK_BYTES, new int[0])), CHUNK_BYTES))
                    .hasMessageContaining("name '" + name + "' of a state file");
        }
    }
}
