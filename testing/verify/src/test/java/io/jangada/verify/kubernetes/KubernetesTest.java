package io.jangada.verify.kubernetes;

import static io.jangada.verify.kubernetes.KubeApiServer.metadata;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.TreeRemoval;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves the data of a real API server from etcd to Jangada, operates the cluster as kubeadm does, and moves back. */
@Tag("release")
@Timeout(900)
final class KubernetesTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String LEARNER_ERROR = "rpc not supported for learner";

    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String CONFIG_MAPS = NAMESPACES + "/t/configmaps";
    private static final String SECRETS = NAMESPACES + "/t/secrets";
    private static final String EVENTS = NAMESPACES + "/t/events";
    private static final String THINGS = "/apis/example.test/v1/namespaces/t/things";
    private static final String ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles";

    @TempDir
    Path folder = Path.of("");

    private final List<AutoCloseable> processes = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable process : processes) {
            process.close();
        }
    }

    @Test
    void aControlPlaneMovesFromEtcdToJangadaAndBack() throws Exception {
        assumeTrue(KubeApiServer.program().isPresent(), "kube-apiserver is not installed; set KUBE_BIN to its folder");
        assumeTrue(
                EtcdProcess.program().isPresent()
                        && EtcdProcess.programNamed("etcdctl").isPresent(),
                "etcd is not installed (packages etcd-server and etcd-client)");
        KubeadmCertificates certificates = new KubeadmCertificates(folder);

        KubeadmMember etcd = member("etcd", certificates);
        etcd.startEtcd();
        etcd.awaitHealth();
        Map<String, String> objects;
        try (KubeApiServer api = apiServer(certificates, List.of(etcd))) {
            createObjects(api);
            objects = objects(api);
        }

        List<KubeadmMember> cluster = Stream.of("cp-1", "cp-2", "cp-3")
                .map(name -> member(name, certificates))
                .toList();
        moveToJangada(etcd, cluster);
        try (KubeApiServer api = apiServer(certificates, cluster)) {
            assertThat(objects(api)).isEqualTo(objects);
            operateUnderLoad(api, cluster, certificates);
            Map<String, String> before = objects;
            objects = objects(api);
            assertThat(objects).containsAllEntriesOf(before);
        }

        KubeadmMember etcdAgain = member("etcd-again", certificates);
        moveToEtcd(cluster, etcdAgain);
        try (KubeApiServer api = apiServer(certificates, List.of(etcdAgain))) {
            assertThat(objects(api)).isEqualTo(objects);
            api.create(CONFIG_MAPS, "{'metadata':{'name':'after'}}");
        }
    }

    @Test
    void deletedObjectsReturnFromTheArchive() throws Exception {
        assumeTrue(KubeApiServer.program().isPresent(), "kube-apiserver is not installed; set KUBE_BIN to its folder");
        KubeadmCertificates certificates = new KubeadmCertificates(folder);
        String url = "file:" + folder.resolve("archive");
        KubeadmMember first = member("first", certificates);
        first.archiveTo(url);
        first.startJangada(List.of(first));
        first.awaitHealth();
        Map<String, String> objects;
        Instant before;
        try (KubeApiServer api = apiServer(certificates, List.of(first))) {
            createObjects(api);
            objects = objects(api);
            before = Instant.now();
            Stream.of(CONFIG_MAPS, SECRETS, EVENTS, THINGS).forEach(api::delete);
            assertThat(api.list(SECRETS)).isEmpty();
            Waiting.until(
                    "the deletion is in the archive",
                    LIMIT,
                    () -> LocalCommand.run("backup", "history", url, "/registry/example.test/things/t/one")
                            .output()
                            .contains("deleted"),
                    first::log);

            // The running API server sees recovered keys.
            jangada(Stream.concat(
                            Stream.of(
                                    "backup",
                                    "recover",
                                    url,
                                    "--prefix=/registry/configmaps/t/",
                                    "--time=" + before,
                                    "--yes"),
                            first.clientFlags().stream())
                    .toArray(String[]::new));
            Waiting.until(
                    "the recovered objects", LIMIT, () -> api.list(CONFIG_MAPS).size() == 61, api::lastLines);
        }
        first.stop();

        KubeadmMember restored = member("restored", certificates);
        jangada(Stream.concat(
                        Stream.of("snapshot", "restore", url, "--time=" + before),
                        restored.identityFlags(List.of(restored)).stream())
                .toArray(String[]::new));
        restored.startJangada(List.of(restored));
        restored.awaitHealth();
        try (KubeApiServer api = apiServer(certificates, List.of(restored))) {
            assertThat(objects(api)).isEqualTo(objects);
        }
    }

    private KubeadmMember member(String name, KubeadmCertificates certificates) {
        KubeadmMember member = new KubeadmMember(name, folder, certificates);
        processes.add(member);
        return member;
    }

    private KubeApiServer apiServer(KubeadmCertificates certificates, List<KubeadmMember> store) throws Exception {
        KubeApiServer api = new KubeApiServer(folder, certificates, store);
        processes.add(api);
        api.awaitReady();
        return api;
    }

    /** Creates small and large objects, a deleted one, one with a lease, and a custom resource. */
    private static void createObjects(KubeApiServer api) {
        api.create(NAMESPACES, "{'metadata':{'name':'t'}}");
        api.create(
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                "{'metadata':{'name':'things.example.test'},'spec':{'group':'example.test','scope':'Namespaced',"
                        + "'names':{'plural':'things','kind':'Thing'},'versions':[{'name':'v1','served':true,"
                        + "'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}");
        for (int i = 0; i < 60; i++) {
            api.create(CONFIG_MAPS, "{'metadata':{'name':'map-" + i + "'},'data':{'number':'" + i + "'}}");
            api.create(SECRETS, "{'metadata':{'name':'secret-" + i + "'},'stringData':{'number':'" + i + "'}}");
        }
        api.delete(SECRETS + "/secret-7");
        api.create(CONFIG_MAPS, "{'metadata':{'name':'large'},'data':{'text':'" + "x".repeat(1_000_000) + "'}}");
        api.create(EVENTS, "{'metadata':{'name':'e'},'involvedObject':{'kind':'Pod','namespace':'t','name':'p'}}");
        api.awaitPath(THINGS);
        api.create(THINGS, "{'apiVersion':'example.test/v1','kind':'Thing','metadata':{'name':'one'}}");
    }

    /** Returns the resource version and the identity of each object that an API server does not change itself. */
    private static Map<String, String> objects(KubeApiServer api) {
        Map<String, String> objects = new TreeMap<>();
        for (String collection : List.of(NAMESPACES, ROLES, CONFIG_MAPS, SECRETS, EVENTS, THINGS)) {
            List<JsonObject> all = api.list(collection);
            assertThat(all).as(collection).isNotEmpty();
            for (JsonObject object : all) {
                objects.put(
                        collection + "/" + metadata(object, "name"),
                        metadata(object, "resourceVersion") + " " + metadata(object, "uid"));
            }
        }
        return objects;
    }

    private void moveToJangada(KubeadmMember etcd, List<KubeadmMember> cluster) {
        String backup = folder.resolve("etcd.db").toString();
        etcd.etcdctl("snapshot", "save", backup);
        for (KubeadmMember member : cluster) {
            jangada(Stream.concat(
                            Stream.of("snapshot", "restore", "--keep-revision", backup),
                            member.identityFlags(cluster).stream())
                    .toArray(String[]::new));
            member.startJangada(cluster);
        }
        cluster.forEach(KubeadmMember::awaitHealth);
        assertThat(cluster.get(0).log()).doesNotContain("the data folder was created for");
        assertSameKeys(etcd, cluster.get(0));
        etcd.stop();
    }

    private void moveToEtcd(List<KubeadmMember> cluster, KubeadmMember etcd) {
        String backup = folder.resolve("jangada.backup").toString();
        String converted = folder.resolve("converted.db").toString();
        // This member is the replacement, which has received all its data from the others.
        KubeadmMember source = cluster.get(2);
        source.etcdctl("snapshot", "save", backup);
        jangada("snapshot", "convert", "--to", "etcd", backup, converted);
        etcd.etcdctl(
                Stream.concat(Stream.of("snapshot", "restore", converted), etcd.identityFlags(List.of(etcd)).stream())
                        .toArray(String[]::new));
        etcd.startEtcd();
        etcd.awaitHealth();
        assertSameKeys(source, etcd);
        cluster.forEach(KubeadmMember::close);
    }

    private static void jangada(String... words) {
        ChildProcess.Finished finished = LocalCommand.run(words);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
    }

    /** Compares all keys with their values, revisions, versions and leases, at the revision of the copy. */
    private static void assertSameKeys(KubeadmMember original, KubeadmMember copy) {
        JsonObject copied = allKeys(copy, 0);
        long revision = copied.getAsJsonObject("header").get("revision").getAsLong();
        assertThat(copied.getAsJsonArray("kvs").size()).isGreaterThan(200);
        // A failed comparison of JSON would print megabytes.
        assertThat(summaries(copied)).isEqualTo(summaries(allKeys(original, revision)));
    }

    private static JsonObject allKeys(KubeadmMember member, long revision) {
        return JsonParser.parseString(member.etcdctl("get", "", "--from-key", "--rev=" + revision, "-w", "json"))
                .getAsJsonObject();
    }

    private static List<String> summaries(JsonObject range) {
        List<String> summaries = new ArrayList<>();
        range.getAsJsonArray("kvs").forEach(element -> {
            JsonObject pair = element.getAsJsonObject();
            int valueHash = String.valueOf(pair.remove("value")).hashCode();
            summaries.add(pair + " " + valueHash);
        });
        return summaries;
    }

    private static void operateUnderLoad(
            KubeApiServer api, List<KubeadmMember> cluster, KubeadmCertificates certificates) {
        ObjectLoad load = new ObjectLoad(api, CONFIG_MAPS);
        try (load) {
            load.awaitProgress();
            replace(cluster.get(2), cluster, api, certificates, load);
            for (KubeadmMember member : cluster) {
                member.stop();
                load.awaitProgress();
                member.startJangada(cluster);
                member.awaitHealth();
                load.awaitProgress();
            }
        }
        // A write can fail while its member stops, but the client must repeat one that a learner rejects.
        assertThat(load.failures()).noneMatch(failure -> failure.contains(LEARNER_ERROR));
        api.awaitReady();
        Map<String, String> versions = new TreeMap<>();
        api.list(CONFIG_MAPS).forEach(map -> versions.put(metadata(map, "name"), metadata(map, "resourceVersion")));
        assertThat(versions).containsAllEntriesOf(load.created());
        for (KubeadmMember member : cluster) {
            assertThat(member.log()).doesNotContain(" ERROR ");
        }
    }

    /** Does what {@code kubeadm reset} and {@code kubeadm join} do on a machine that keeps its name and address. */
    private static void replace(
            KubeadmMember member,
            List<KubeadmMember> cluster,
            KubeApiServer api,
            KubeadmCertificates certificates,
            ObjectLoad load) {
        KubeadmMember other = cluster.get(0);
        String oldId = idOf(member, other);
        other.etcdctl("member", "remove", oldId);
        member.close();
        TreeRemoval.remove(member.dataFolder());
        certificates.issueForMember(member.name());
        load.awaitProgress();

        other.etcdctl("member", "add", member.name(), "--learner", "--peer-urls=" + member.peerUrl());
        member.startJangada(cluster, "--initial-cluster-state=existing");
        Waiting.until("the API server calls the learner", LIMIT, () -> api.log().contains(LEARNER_ERROR), member::log);
        load.awaitProgress();

        String id = idOf(member, other);
        assertThat(id).isNotEqualTo(oldId);
        // The promotion is rejected until the learner has caught up.
        Waiting.until(
                "the promotion",
                LIMIT,
                () -> other.tryEtcdctl("member", "promote", id).exitCode() == 0,
                member::log);
        member.awaitHealth();
    }

    private static String idOf(KubeadmMember member, KubeadmMember endpoint) {
        return endpoint.etcdctl("member", "list")
                .lines()
                .filter(line -> line.contains(member.peerUrl()))
                .map(line -> line.substring(0, line.indexOf(',')))
                .findFirst()
                .orElseThrow();
    }
}
