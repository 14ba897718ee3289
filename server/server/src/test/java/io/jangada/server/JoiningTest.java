package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.Member;
import io.jangada.etcd.rpc.MemberAddRequest;
import io.jangada.etcd.rpc.MemberAddResponse;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.MemberRemoveRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.Setting;
import io.jangada.server.config.StartException;
import io.jangada.transport.Secrets;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Adds members as installers do: the new server knows only peer URLs and peer certificates. */
@Timeout(180)
class JoiningTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final Duration DAY = Duration.ofDays(1);

    private final Path folder;
    private final KeyedCertificate authority = KeyedCertificate.selfSigned(CertificateProfile.authority("ca", DAY));

    JoiningTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void aPlainClusterGetsASecretMemberByMemberAndThenAdmitsOnlyItsHolders() throws Exception {
        Secrets.create(folder.resolve("secret"));
        Secrets.create(folder.resolve("other"));
        try (TestServers servers = new TestServers(folder, 2, Map.of())) {
            servers.start(0, 1);
            Map<Setting, String> settings = new HashMap<>();
            String cluster = ("n1=" + servers.peerUrl(0) + ",n2=" + servers.peerUrl(1)).replace("http", "https");
            settings.put(Setting.INITIAL_CLUSTER, cluster);
            settings.put(Setting.SECRET_FILE, folder.resolve("secret").toString());
            for (int step = 0; step < 4; step++) {
                int member = step % 2;
                servers.endpoint(member)
                        .kv()
                        .put(PutRequest.newBuilder().setKey(KEY).build());
                servers.stop(member);
                settings.put(Setting.LISTEN_PEER_URLS, servers.peerUrl(member).replace("http", "https"));
                settings.put(Setting.PEER_ALLOW_PLAIN_TEXT, Boolean.toString(step < 2));
                servers.start(member, settings);
            }
            long id = await(servers, 1, member -> member.getPeerURLs(0).startsWith("https"))
                    .getID();
            servers.endpoint(0)
                    .cluster()
                    .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
            servers.stop(1);
            servers.endpoint(0)
                    .cluster()
                    .memberAdd(MemberAddRequest.newBuilder()
                            .addPeerURLs(settings.get(Setting.LISTEN_PEER_URLS))
                            .build());
            assertThatThrownBy(() -> servers.start(1, existing("plain"))).hasMessageContaining("does not use TLS");
            settings.putAll(existing("new"));
            Map<Setting, String> stranger = new HashMap<>(settings);
            stranger.put(Setting.SECRET_FILE, folder.resolve("other").toString());
            assertThatThrownBy(() -> servers.start(1, stranger)).hasMessageContaining("does not prove a secret");
            servers.start(1, settings);
            await(servers, 1, member -> !member.getIsLearner());
        }
    }

    @Test
    void anErasedMemberReturnsOnlyWithANewIdentity() throws Exception {
        try (TestServers servers = new TestServers(folder, 3, peerFiles("peer", authority, "127.0.0.1"))) {
            servers.start(0, 1, 2);
            servers.endpoint(0).kv().put(PutRequest.newBuilder().setKey(KEY).build());
            servers.awaitAnnouncements(0);
            long old = await(servers, 2, member -> true).getID();
            servers.stop(2);
            Map<Setting, String> erased = existing("erased");
            assertRejected(servers, erased, "has already run with another data folder");

            servers.endpoint(0)
                    .cluster()
                    .memberRemove(MemberRemoveRequest.newBuilder().setID(old).build());
            assertRejected(servers, erased, "Add it first");
            MemberAddResponse added = add(servers, false);
            assertThat(members(servers)).contains(added.getMember());

            Map<Setting, String> wrong = new HashMap<>(erased);
            wrong.putAll(peerFiles("other-host", authority, "10.9.8.7"));
            assertRejected(servers, wrong, "is not valid for '127.0.0.1', the host of the new node");
            wrong.putAll(peerFiles(
                    "other-ca", KeyedCertificate.selfSigned(CertificateProfile.authority("other", DAY)), "127.0.0.1"));
            assertRejected(servers, wrong, "none of the trusted authorities");

            servers.start(2, erased);
            Member joined = await(servers, 2, member -> !member.getIsLearner() && member.getClientURLsCount() > 0);
            assertThat(joined.getID()).isEqualTo(added.getMember().getID()).isNotEqualTo(old);
            assertThat(joined.getName()).isEqualTo("n3");
            servers.stop(0);
            assertThat(servers.endpoint(2)
                            .kv()
                            .range(RangeRequest.newBuilder().setKey(KEY).build())
                            .getCount())
                    .isEqualTo(1);
        }
    }

    @Test
    void anEmptyServerGetsNeitherTheIdentityOfAVoterNorThatOfALearnerThatHasRun() throws Exception {
        try (TestServers servers = new TestServers(folder, 3, Map.of())) {
            assertRejected(servers, existing("first"), "no member has answered");
            servers.start(0, 1, 2);
            servers.awaitAnnouncements(0);
            long founder = await(servers, 2, member -> true).getID();
            servers.stop(2);
            assertRejected(servers, existing("first"), "has already run with another data folder");

            servers.endpoint(0)
                    .cluster()
                    .memberRemove(
                            MemberRemoveRequest.newBuilder().setID(founder).build());
            add(servers, true);
            servers.start(2, existing("first"));
            assertThat(await(servers, 2, member -> member.getClientURLsCount() > 0)
                            .getIsLearner())
                    .isTrue();
            servers.stop(2);
            assertRejected(servers, existing("second"), "has already run with another data folder");
        }
    }

    private static void assertRejected(TestServers servers, Map<Setting, String> settings, String why) {
        assertThatThrownBy(() -> servers.start(2, settings))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(why);
    }

    private Map<Setting, String> existing(String data) {
        return Map.of(
                Setting.INITIAL_CLUSTER_STATE,
                "existing",
                Setting.DATA_DIR,
                folder.resolve(data).toString());
    }

    private static MemberAddResponse add(TestServers servers, boolean learner) {
        return servers.endpoint(0)
                .cluster()
                .memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs(servers.peerUrl(2))
                        .setIsLearner(learner)
                        .build());
    }

    private static List<Member> members(TestServers servers) {
        return servers.endpoint(0)
                .cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
    }

    private static Member await(TestServers servers, int server, Predicate<Member> wanted) throws InterruptedException {
        HttpUrl url = HttpUrl.parse(servers.peerUrl(server));
        while (true) {
            for (Member member : members(servers)) {
                if (HttpUrl.parse(member.getPeerURLs(0)).hasAddressOf(url) && wanted.test(member)) {
                    return member;
                }
            }
            Thread.sleep(50);
        }
    }

    private Map<Setting, String> peerFiles(String name, KeyedCertificate issuer, String host) throws IOException {
        KeyedCertificate own =
                issuer.issue(CertificateProfile.tls(name, List.of(host), Set.of(Use.SERVER, Use.CLIENT), DAY));
        return Map.of(
                Setting.PEER_CERT_FILE, write(name + ".crt", own.certificatePem()),
                Setting.PEER_KEY_FILE, write(name + ".key", own.keyPem()),
                Setting.PEER_TRUSTED_CA_FILE, write(name + "-ca.crt", authority.certificatePem()));
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }
}
