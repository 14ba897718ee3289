package io.jangada.backup.write;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.jangada.api.internal.FolderTree;
import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.read.ArchiveCheck;
import io.jangada.backup.read.ArchiveSpan;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.write.ArchiveRig.RigMember;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.PutRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Missing, cut, altered and foreign objects, and wrong keys. */
final class ArchiveDamageTest extends WithRigs {
    private final Random random = new Random(51);

    private Path keyFile(String name, KeyPair pair) throws IOException {
        return Files.writeString(
                folder.resolve(name),
                "# a comment\r\n" + new String(pair.getPrivate().getEncoded(), UTF_8) + "\r\n");
    }

    private ArchiveRig rig(boolean encrypted) throws IOException, GeneralSecurityException {
        ArchiveRig rig = rig();
        if (encrypted) {
            KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
            rig.publicKeys = ArchiveKeys.ofPublic(List.of(pair.getPublic().toString()));
            Path other = keyFile("other", new X25519KeyPairGenerator().generateKeyPair());
            rig.secretKeys = ArchiveKeys.ofSecretFiles(List.of(other, keyFile("key", pair)));
        }
        return rig;
    }

    /** Writes a segment for each value. Each has several chunks of age. */
    private void putInSegments(ArchiveRig rig, RigMember leader, int count) {
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[150_000];
            random.nextBytes(value);
            rig.commit(new PutRequest(Bytes.of("key"), Bytes.wrap(value), 0, false, false, false));
            leader.awaitArchived();
        }
    }

    private static boolean endsIdle(ArchiveTimeline timeline) {
        ArchiveSpan span = timeline.spans().getLast();
        return timeline.endOf(span).timeMillis() > span.last().timeMillis();
    }

    private List<byte[]> damaged(byte[] intact, byte[] other) {
        List<byte[]> all = new ArrayList<>(List.of(other, "some text".getBytes(UTF_8)));
        for (int length : new int[] {0, 3, 100, intact.length / 2, intact.length - 1, intact.length + 5}) {
            all.add(Arrays.copyOf(intact, length));
        }
        for (int at : new int[] {0, 40, 170, intact.length / 2, intact.length - 1}) {
            byte[] altered = intact.clone();
            altered[at] ^= 4;
            all.add(altered);
        }
        return all;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedSegmentIsNamedWithTheLatestMoment(boolean encrypted) throws Exception {
        ArchiveRig rig = rig(encrypted);
        RigMember leader = rig.leader();
        putInSegments(rig, leader, 1);
        ArchiveRig.await(() -> endsIdle(rig.timeline()), () -> "an idle mark");
        putInSegments(rig, leader, 2);
        rig.close();
        rig.assertComplete(1);
        List<ArchiveObject> segments = rig.timeline().spans().get(0).segments();
        ArchiveObject second = segments.get(1);
        Path file = rig.archive.resolve(second.path());
        String advice = "is revision 2: use --time " + second.from().time();

        byte[] other = Files.readAllBytes(rig.archive.resolve(segments.get(0).path()));
        for (byte[] content : damaged(Files.readAllBytes(file), other)) {
            Files.write(file, content);
            assertThatThrownBy(() -> rig.restore(rig.timeline(), RestoreGoal.LATEST))
                    .hasMessageContainingAll(second.path(), advice);
            ArchiveCheck.Result result = rig.verify(rig.timeline());
            assertThat(result.problems()).singleElement().asString().contains(second.path());
            assertThat(result.restorable()).isEqualTo(second.from());
        }
        assertThat(rig.restore(rig.timeline(), RestoreGoal.ofTime(second.from().time())))
                .isEqualTo(rig.hashAt(2));

        Files.delete(file);
        // The idle mark extends the first span.
        Instant idleUntil =
                rig.timeline().endOf(rig.timeline().spans().getFirst()).time();
        assertThatThrownBy(() -> rig.restore(rig.timeline(), RestoreGoal.LATEST))
                .hasMessageContainingAll(
                        ArchivePoint.namesAt(second.to().index()) + "-… is missing",
                        "is revision 2: use --time " + idleUntil);
        assertThat(rig.restore(rig.timeline(), RestoreGoal.ofTime(idleUntil))).isEqualTo(rig.hashAt(2));
        assertThat(rig.verify(rig.timeline()).problems()).first().asString().contains("is missing");
        assertThat(rig.restore(rig.timeline(), RestoreGoal.ofRevision(2))).isEqualTo(rig.hashAt(2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierFullBackupReplacesADamagedOne(boolean encrypted) throws Exception {
        ArchiveRig rig = rig(encrypted);
        RigMember leader = rig.leader();
        putInSegments(rig, leader, 2);
        leader.kill();
        rig.fullInterval = Duration.ofMillis(1);
        leader.start().leads = true;
        ArchiveRig.await(() -> rig.timeline().spans().get(0).fulls().size() > 1, () -> "a second full backup");
        rig.close();
        ArchiveRig.awaitEndOfWriters();
        List<ArchiveObject> fulls = rig.timeline().spans().get(0).fulls();
        for (ArchiveObject surplus : fulls.subList(2, fulls.size())) {
            Files.delete(rig.archive.resolve(surplus.path()));
        }
        Path file = rig.archive.resolve(fulls.get(1).path());

        byte[] other = Files.readAllBytes(rig.archive.resolve(fulls.get(0).path()));
        for (byte[] content : damaged(Files.readAllBytes(file), other)) {
            Files.write(file, content);
            rig.warnings.clear();
            assertThat(rig.restore(rig.timeline(), RestoreGoal.LATEST)).isEqualTo(rig.currentHash());
            assertThat(rig.warnings).first().asString().contains(fulls.get(1).path());
            ArchiveCheck.Result result = rig.verify(rig.timeline());
            assertThat(result.problems())
                    .singleElement()
                    .asString()
                    .contains(fulls.get(1).path());
            assertThat(requireNonNull(result.restorable()).revision()).isEqualTo(rig.revision());
        }
    }

    @Test
    void verifyFindsAMemberWhoseKeysDifferFromItsChanges() throws IOException {
        ArchiveRig rig = rig();
        RigMember leader = rig.leader();
        leader.objects.away = true;
        rig.put("key", "recorded");
        leader.kill();
        ArchiveRig.awaitEndOfWriters();
        try (KeyValueStore other = KeyValueStore.inMemory()) {
            other.apply(2, 1, KvCommands.encode(ArchiveRig.putOf("key", "stored", 0)));
            other.batchApplied(2, 1);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (BackupState state = other.backup()) {
                state.writeTo(bytes);
            }
            leader.store.restore(2, 1, new ByteArrayInputStream(bytes.toByteArray()));
        }
        leader.start().awaitArchived();

        assertThat(rig.verify(rig.timeline()).problems())
                .singleElement()
                .asString()
                .contains("leads to other keys");
    }

    @Test
    void errorsAboutKeysNameTheRemedyAndNoKey() throws Exception {
        ArchiveRig rig = rig(true);
        rig.leader();
        String secret = Files.readString(folder.resolve("key")).lines().toList().get(1);

        rig.secretKeys = ArchiveKeys.NONE;
        assertThatThrownBy(() -> rig.restore(rig.timeline(), RestoreGoal.LATEST))
                .hasMessageContaining("--identity FILE");
        rig.secretKeys = ArchiveKeys.ofSecretFiles(List.of(folder.resolve("other")));
        assertThatThrownBy(() -> rig.restore(rig.timeline(), RestoreGoal.LATEST))
                .hasMessageContaining("for another key");
        Path cut = Files.writeString(folder.resolve("cut"), secret.substring(0, 50));
        for (Path wrong : List.of(cut, Path.of(secret))) {
            assertThatThrownBy(() -> ArchiveKeys.ofSecretFiles(List.of(wrong)))
                    .hasMessageContaining("--identity")
                    .hasMessageNotContaining(secret.substring(20, 40))
                    .hasNoCause();
        }
    }

    @Test
    void aMemberWithoutItsKeyWritesNoPlainTextToAnEmptiedArchive() throws Exception {
        ArchiveRig rig = rig(true);
        RigMember leader = rig.leader();
        leader.stop();
        ArchiveRig.awaitEndOfWriters();
        FolderTree.delete(rig.archive.resolve(rig.timeline().name().toString()));

        rig.publicKeys = ArchiveKeys.NONE;
        leader.start();
        ArchiveRig.await(
                () -> !leader.status().problem().isEmpty() || leader.status().lagMillis() == 0, () -> "a round");

        assertThat(leader.status().problem()).contains("set it to 'none'");
        assertThatThrownBy(rig::open).hasMessageContaining("there are no backups");
    }

    @Test
    void anotherClusterWritesPlainTextToAnEncryptedArchiveOnlyByChoice() throws Exception {
        rig(true).leader().kill();
        ArchiveRig next = rig();
        next.identity = 2;
        RigMember leader = next.add();
        leader.start().leads = true;
        ArchiveRig.await(() -> leader.status().problem().contains("set it to 'none'"), () -> "the problem");
        leader.stop();
        assertThat(next.timelines()).hasSize(1);

        next.publicKeys = ArchiveKeys.ofPublic(List.of("none"));
        leader.start().awaitArchived();
        assertThat(next.restore(next.timelines().get(1), RestoreGoal.LATEST)).isEqualTo(next.currentHash());
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    @Tag("process")
    void theProgramsAgeAndZstdReadAnObject() throws Exception {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "command -v age && command -v zstd")
                                .start()
                                .waitFor()
                        == 0,
                "age or zstd is not installed");
        ArchiveRig rig = rig(true);
        RigMember leader = rig.leader();
        rig.put("key", "a secret value");
        leader.awaitArchived();
        Path file = rig.archive.resolve(
                rig.timeline().spans().get(0).segments().get(0).path());

        Process tools = new ProcessBuilder(
                        "sh", "-c", "age -d -i \"$0\" \"$1\" | zstd -d", folder + "/key", file.toString())
                .start();

        assertThat(new String(tools.getInputStream().readAllBytes(), UTF_8))
                .startsWith("JANGAARC")
                .contains("a secret value");
        assertThat(new String(Files.readAllBytes(file), UTF_8)).doesNotContain("a secret value");
    }
}
