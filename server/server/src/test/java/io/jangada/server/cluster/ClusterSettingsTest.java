package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.seeds.Seeds;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.HistoryLimit;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.config.SharedValues;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the comparison of settings, and the policy that each member derives from them. */
class ClusterSettingsTest {
    private static final String TLS = "listen-client-urls=https://127.0.0.1:1 cert-file=c key-file=k ";
    private static final List<String> HISTORIES = List.of(
            "",
            "auto-compaction-retention=1",
            "auto-compaction-retention=90m",
            "auto-compaction-mode=revision auto-compaction-retention=50");
    private static final List<String> QUOTAS =
            List.of("", "quota-backend-bytes=-1", "quota-backend-bytes=900", "quota-backend-bytes=5000");
    private static final List<String> ARCHIVES =
            List.of("", "backup-url=s3://aa", "backup-url=s3://bb", "backup-url=s3://aa backup-retention=1h");

    private final Path folder;

    ClusterSettingsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void thePolicyDoesNotDependOnTheLeader() {
        for (int seed = 0; seed < Seeds.count(300); seed++) {
            Random random = new Random(seed);
            List<ServerConfig> members = IntStream.range(0, 1 + random.nextInt(5))
                    .mapToObj(i -> config(String.join(
                            " ",
                            HISTORIES.get(random.nextInt(4)),
                            QUOTAS.get(random.nextInt(4)),
                            ARCHIVES.get(random.nextInt(4)))))
                    .toList();
            for (int leader = 1; leader <= members.size(); leader++) {
                judge(members, leader, "seed " + seed);
            }
        }
    }

    private static void judge(List<ServerConfig> members, int leader, String seed) {
        ClusterSettings cluster = new ClusterSettings(membership(members));
        ServerConfig own = members.get(leader - 1);
        HistoryLimit history = cluster.history(NodeId.of(leader), own.history());
        List<HistoryLimit> wanted = members.stream().map(ServerConfig::history).toList();
        int majority = members.size() / 2 + 1;
        if (members.size() - Collections.frequency(wanted, HistoryLimit.NONE) < majority) {
            assertThat(history).as(seed).isEqualTo(HistoryLimit.NONE);
        } else {
            assertThat(wanted)
                    .as(seed)
                    .allMatch(each ->
                            each.time().compareTo(history.time()) <= 0 && each.revisions() <= history.revisions())
                    .anyMatch(each -> each.time().equals(history.time()))
                    .anyMatch(each -> each.revisions() == history.revisions());
        }
        List<Long> quotas =
                members.stream().map(each -> each.limits().quotaBytes()).toList();
        int unlimited = Collections.frequency(quotas, 0L);
        assertThat(cluster.quotaBytes(NodeId.of(leader), own.limits().quotaBytes()))
                .as(seed)
                .isEqualTo(
                        unlimited >= majority
                                ? 0
                                : unlimited + Collections.frequency(quotas, 5_000L) >= majority ? 5_000 : 900);
        List<String> archives = members.stream()
                .map(member -> Optional.ofNullable(member.archive())
                        .map(archive -> archive.url() + " " + archive.retention())
                        .orElse(""))
                .toList();
        String kept =
                archives.get((int) cluster.archiveKeeper(NodeId.of(leader)).value() - 1);
        assertThat(kept)
                .as(seed)
                .isEqualTo(
                        archives.get((int) cluster.archiveKeeper(NodeId.of(1)).value() - 1));
        assertThat(archives)
                .as(seed)
                .allMatch(each -> each.isEmpty()
                        || (!kept.isEmpty()
                                && Collections.frequency(archives, each) <= Collections.frequency(archives, kept)));
        boolean equal = Stream.of(wanted, quotas, archives).allMatch(all -> new HashSet<>(all).size() == 1);
        assertThat(cluster.differences().isEmpty()).as(seed).isEqualTo(equal);
    }

    @Test
    void aSettingEndsWithItsLastMember() {
        ServerConfig limited = config("auto-compaction-retention=1 quota-backend-bytes=900");
        ClusterSettings last = new ClusterSettings(membership(List.of(config(""), limited)));
        assertThat(last.differences()).contains("auto-compaction-retention differs: n1 (default) / n2");
        assertThat(last.history(NodeId.of(2), HistoryLimit.NONE)).isEqualTo(HistoryLimit.NONE);
        assertThat(last.quotaBytes(NodeId.of(2), 0)).isZero();
    }

    @Test
    void membersWithoutAnAnnouncementChangeNothing() {
        Membership now = membership(List.of(config("backup-url=s3://aa")));
        SortedMap<NodeId, MemberInfo> mixed = new TreeMap<>(now.info());
        mixed.put(NodeId.of(2), MemberInfo.at("name=n2 peers=http://a:2 level=5"));
        ClusterSettings cluster = new ClusterSettings(Membership.ofVoters(mixed));
        assertThat(cluster.differences()).isEmpty();
        assertThat(cluster.archiveKeeper(NodeId.of(2))).isEqualTo(NodeId.of(2));
        assertThat(cluster.archiveKeeper(NodeId.NONE)).isEqualTo(NodeId.NONE);
        assertThat(cluster.weakerIn(SharedValues.of(config("")))).containsExactly(Setting.BACKUP_URL);
    }

    @Test
    void aNewMemberAllowsNothingThatAllOthersRefuse() throws IOException {
        String old = authority();
        String next = authority();
        String trustsOld = TLS + "trusted-ca-file=" + write(old);
        String trustsBoth = TLS + "trusted-ca-file=" + write(old + next);
        assertThat(weaker(TLS, trustsOld)).containsExactly(Setting.TRUSTED_CA_FILE);
        assertThat(weaker(trustsBoth, trustsOld)).containsExactly(Setting.TRUSTED_CA_FILE);
        assertThat(weaker(TLS + "trusted-ca-file=" + write("a copy\n" + old), trustsOld))
                .isEmpty();
        assertThat(weaker(trustsOld, trustsBoth)).isEmpty();
        assertThat(weaker(trustsBoth, trustsOld, trustsBoth)).as("a rotation").isEmpty();
        assertThat(weaker(TLS, trustsOld, TLS)).as("a rolling removal").isEmpty();

        String named = trustsOld + " client-cert-allowed-cn=";
        assertThat(weaker(trustsOld, named + "a")).containsExactly(Setting.CLIENT_CERT_ALLOWED_CN);
        assertThat(weaker(named + "a,b", named + "a")).containsExactly(Setting.CLIENT_CERT_ALLOWED_CN);
        assertThat(weaker(named + "b", named + "a,b")).isEmpty();
        assertThat(weaker(trustsOld, trustsOld + " client-crl-file=" + write("list")))
                .containsExactly(Setting.CLIENT_CRL_FILE);
        assertThat(weaker(trustsOld + " client-cert-auth=1", trustsOld)).containsExactly(Setting.CLIENT_CERT_AUTH);
        assertThat(weaker("backup-url=s3://aa", "backup-url=s3://aa backup-retention=30d"))
                .containsExactly(Setting.BACKUP_RETENTION);
        assertThat(weaker("backup-url=s3://aa", "backup-url=s3://aa/ backup-retention=168h"))
                .isEmpty();
    }

    @Test
    void anAnnouncementHasNoSecretAndFollowsOnlyTheFilesThatAreReadAgain() throws IOException {
        Path key = write("a-secret-key");
        Path authorities = write(authority());
        ServerConfig config =
                config(TLS + "trusted-ca-file=" + authorities + " auth-token=jwt,sign-method=HS256,priv-key=" + key);
        SharedValues first = SharedValues.of(config);
        assertThat(first.text()).matches("1,trusted-ca-file:\\p{XDigit}{8},auth-token:\\p{XDigit}{8}");
        Files.writeString(key, "another-key");
        assertThat(first.withCurrentFiles(config)).isEqualTo(first).isNotEqualTo(SharedValues.of(config));
        Files.writeString(authorities, authority());
        assertThat(first.withCurrentFiles(config)).isNotEqualTo(first);
    }

    private static List<Setting> weaker(String own, String... others) {
        return new ClusterSettings(membership(
                        Stream.of(others).map(ClusterSettingsTest::config).toList()))
                .weakerIn(SharedValues.of(config(own)));
    }

    private static String authority() {
        return KeyedCertificate.selfSigned(CertificateProfile.authority("ca", Duration.ofDays(1)))
                .certificatePem();
    }

    private Path write(String content) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "file", ""), content);
    }

    private static ServerConfig config(String text) {
        Settings settings = new Settings();
        settings.put(Setting.DATA_DIR, "unused", "test");
        Stream.of(text.split(" (?=[a-z-]+=)", -1))
                .map(pair -> pair.strip().split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> settings.put(Setting.ofKey(pair[0]).orElseThrow(), pair[1], "test"));
        return ConfigReader.read(null, settings, Map.of());
    }

    private static Membership membership(List<ServerConfig> members) {
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>();
        for (ServerConfig member : members) {
            int id = info.size() + 1;
            String settings = SharedValues.of(member).text();
            MemberAddress address =
                    new MemberAddress("n" + id, List.of(new HttpUrl("a", id)), List.of(), List.of(), 1, settings);
            info.put(NodeId.of(id), MemberInfo.at(address.text()));
        }
        return Membership.ofVoters(info);
    }
}
