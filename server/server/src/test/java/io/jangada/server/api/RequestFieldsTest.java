package io.jangada.server.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.CompactionResponse;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.kv.DeferredResponses;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that no field of any request is ignored: another value must change the response or the state, or be rejected.
 * The cases are in {@code request-fields.txt}.
 */
class RequestFieldsTest {
    private static final String SEE = "see ";
    private static final Map<List<Object>, String> OUTCOMES_OF_EXAMPLES = new ConcurrentHashMap<>();
    private static final Set<String> REPEATED = ConcurrentHashMap.newKeySet();

    record Case(String method, String example, String path, String value, String context) {
        @Override
        public String toString() {
            return method + " " + path + " " + value + " " + context;
        }
    }

    static List<Case> cases() throws IOException {
        List<Case> cases = new ArrayList<>();
        String[] heading = {};
        try (InputStream in = requireNonNull(RequestFieldsTest.class.getResourceAsStream("/request-fields.txt"))) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (line.startsWith(" ")) {
                    String[] sides = (line.strip() + " | ").split(" \\| ", -1);
                    String[] field = sides[0].split(" ", 2);
                    cases.add(new Case(heading[0], heading[1], field[0], field[1], sides[1]));
                } else if (!line.startsWith("#")) {
                    heading = (line + " ").split(" ", 2);
                }
            }
        }
        return cases;
    }

    @Test
    void everyFieldHasACase() throws IOException {
        Set<String> fields = new TreeSet<>();
        ObservedServer.METHODS.forEach(
                (name, method) -> addPaths(name + " ", method.getInputType(), new HashSet<>(), fields));
        assertThat(new TreeSet<>(cases().stream()
                        .map(one -> one.method() + " " + one.path())
                        .toList()))
                .hasSameElementsAs(fields);
    }

    /** Adds the paths of all fields. A message is expanded only at its first use in a request. */
    private static void addPaths(String prefix, Descriptor type, Set<Descriptor> seen, Set<String> paths) {
        seen.add(type);
        for (FieldDescriptor field : type.getFields()) {
            if (field.getType() == FieldDescriptor.Type.MESSAGE
                    && !seen.contains(field.getMessageType())
                    && !field.getMessageType().getFields().isEmpty()) {
                addPaths(prefix + field.getName() + ".", field.getMessageType(), seen, paths);
            } else {
                paths.add(prefix + field.getName());
            }
        }
    }

    static Stream<Case> casesOfPut() throws IOException {
        return cases().stream().filter(one -> one.method().equals("KV/Put"));
    }

    static Stream<Case> otherCases() throws IOException {
        return cases().stream().filter(one -> !one.method().equals("KV/Put"));
    }

    @ParameterizedTest
    @MethodSource("casesOfPut")
    void anotherValueChangesTheOutcomeOfAPut(Case one) throws Exception {
        check(one);
    }

    @ParameterizedTest
    @MethodSource("otherCases")
    void anotherValueChangesTheOutcome(Case one) throws Exception {
        check(one);
    }

    private static void check(Case one) throws Exception {
        if (one.value().startsWith(SEE)) {
            String[] test = one.value().substring(SEE.length()).split("\\.", 2);
            assertThat(Stream.of(
                                    "src/test/java/io/jangada/server/api",
                                    "../cli/src/test/java/io/jangada/cli",
                                    "../../testing/verify/src/test/java/io/jangada/verify/archive")
                            .map(folder -> Path.of(folder, test[0] + ".java"))
                            .filter(Files::exists))
                    .anySatisfy(file ->
                            assertThat(file).content(StandardCharsets.UTF_8).contains("void " + test[1] + "("));
            return;
        }
        MethodDescriptor method = requireNonNull(ObservedServer.METHODS.get(one.method()));
        Message example =
                overlay(ObservedServer.request(method, one.example()), ObservedServer.request(method, one.context()));
        String[] names = one.path().split("\\.", -1);
        String change = String.join("{", Arrays.asList(names)) + ":" + one.value() + "}".repeat(names.length - 1);
        Message changed = overlay(example, ObservedServer.request(method, change));

        String usual = OUTCOMES_OF_EXAMPLES.get(List.of(method, example));
        if (usual == null) {
            usual = ObservedServer.outcomeOf(method, example);
            if (REPEATED.add(one.method())) {
                // Otherwise, any two outcomes could differ.
                assertThat(ObservedServer.outcomeOf(method, example))
                        .as("the same request again")
                        .isEqualTo(usual);
            }
            if (!one.method().equals("Maintenance/Downgrade")) {
                assertThat(usual).doesNotContain(ObservedServer.ERROR);
            }
            OUTCOMES_OF_EXAMPLES.put(List.of(method, example), usual);
        }
        assertThat(ObservedServer.outcomeOf(method, changed))
                .isNotEqualTo(usual)
                .doesNotContain(ObservedServer.ERROR + "INTERNAL", ObservedServer.ERROR + "DEADLINE_EXCEEDED");
    }

    /** Replaces the fields that are set in the changes. In a list of messages, it changes the first one. */
    private static Message overlay(Message base, Message changes) {
        Message.Builder result = base.toBuilder();
        changes.getAllFields().forEach((field, value) -> {
            if (field.getType() != FieldDescriptor.Type.MESSAGE
                    || !base.getAllFields().containsKey(field)) {
                result.setField(field, value);
            } else if (field.isRepeated()) {
                result.setRepeatedField(field, 0, overlay((Message) base.getRepeatedField(field, 0), (Message)
                        changes.getRepeatedField(field, 0)));
            } else {
                result.setField(field, overlay((Message) base.getField(field), (Message) value));
            }
        });
        return result.build();
    }

    @Test
    void aPhysicalCompactionWaitsForTheRemoval() throws Exception {
        try (TestPort port = new TestPort()) {
            KVGrpc.KVFutureStub kv = port.client().build(KVGrpc.KVFutureStub.class);
            PutRequest put =
                    PutRequest.newBuilder().setKey(TestUsers.bytes("a")).build();
            DeferredResponses.Hold oldVersions = port.store().responses().hold();
            for (int i = 0; i < 3; i++) {
                kv.put(put).get();
            }
            kv.compact(CompactionRequest.newBuilder().setRevision(3).build()).get();
            Future<CompactionResponse> physical = kv.compact(CompactionRequest.newBuilder()
                    .setRevision(4)
                    .setPhysical(true)
                    .build());
            for (int i = 0; i < 20; i++) {
                kv.put(put).get();
            }
            assertThat(physical).isNotDone();
            oldVersions.close();
            kv.put(put).get();
            assertThat(physical.get().hasHeader()).isTrue();
        }
    }
}
