package io.jangada.kv;

import static io.jangada.kv.Requests.compare;
import static io.jangada.kv.Requests.delete;
import static io.jangada.kv.Requests.get;
import static io.jangada.kv.Requests.put;
import static io.jangada.kv.Requests.txn;
import static io.jangada.kv.Requests.txnIf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.Compare;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.Permission;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.StateMarkRequest;
import io.jangada.kv.model.StateReportRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the binary encoding of commands: the bytes never change, decoding is exact, and invalid bytes are harmless. */
class KvCommandsTest {

    static Stream<Arguments> golden() {
        return Stream.of(
                Arguments.of("01 01 01 01 61 02 7676 00", put("a", "vv")),
                Arguments.of(
                        "01 01 06 01 61 00 ffffffffffffffffff01",
                        new PutRequest(Bytes.of("a"), Bytes.EMPTY, -1, false, true, true)),
                Arguments.of("01 02 01 01 61 01 63", delete("a", "c")),
                Arguments.of("01 04 01 ac02", new CompactRequest(300, true)),
                Arguments.of("01 06 ffffffffffffffffff01 0a", new LeaseGrantRequest(-1, 10)),
                Arguments.of("01 07 02 ac02 03", new LeaseRenewRequest(List.of(300L, 3L))),
                Arguments.of("01 08 03 ac02", new LeaseRevokeRequest(3, 300)),
                Arguments.of(
                        "01 09 01 02 ac02 01 78",
                        new AlarmChangeRequest(true, new Alarm(300, Alarm.Type.CORRUPT, "x"))),
                Arguments.of("01 0a 00 01 61 ac02", new StateMarkRequest(Bytes.of("a"), 300)),
                Arguments.of("01 0a 01 ac02 05 ffffffffffffffffff01", new StateReportRequest(300, 5, -1)),
                Arguments.of("01 0b 01 75 ac02 01 00 01 61 01 62 00", new AuthorizedRequest("u", 300, plainPut())),
                Arguments.of(
                        "01 0e 01 75 ac02 01 74 01 00 01 61 01 62 00",
                        new AuthorizedRequest("u", 300, Bytes.of("t"), plainPut())),
                Arguments.of("01 0c 0e", new AuthRequest.Upgrade()),
                Arguments.of("01 0c 0f 01 75 01 74 ac02 05", new AuthRequest.EndToken("u", Bytes.of("t"), 300, 5)),
                Arguments.of("01 0c 01 01 6b", new AuthRequest.Enable(Bytes.of("k"))),
                Arguments.of("01 0c 02", new AuthRequest.Disable()),
                Arguments.of("01 0c 03 01 6b", new AuthRequest.SetTokenKey(Bytes.of("k"))),
                Arguments.of("01 0c 04 ac02 05 01 01 74", new AuthRequest.ExtendTokens(List.of(Bytes.of("t")), 300, 5)),
                Arguments.of("01 0c 05 01 75 01 68", new AuthRequest.AddUser("u", "h")),
                Arguments.of("01 0c 06 01 75", new AuthRequest.DeleteUser("u")),
                Arguments.of("01 0c 07 01 75 01 68", new AuthRequest.ChangePassword("u", "h")),
                Arguments.of("01 0c 08 01 75 01 72", new AuthRequest.GrantRole("u", "r")),
                Arguments.of("01 0c 09 01 75 01 72", new AuthRequest.RevokeRole("u", "r")),
                Arguments.of("01 0c 0a 01 72", new AuthRequest.AddRole("r")),
                Arguments.of("01 0c 0b 01 72", new AuthRequest.DeleteRole("r")),
                Arguments.of(
                        "01 0c 0c 01 72 02 01 61 01 62",
                        new AuthRequest.GrantPermission(
                                "r", new Permission(Permission.Type.READWRITE, Bytes.of("a"), Bytes.of("b")))),
                Arguments.of(
                        "01 0c 0d 01 72 01 61 00", new AuthRequest.RevokePermission("r", Bytes.of("a"), Bytes.EMPTY)),
                Arguments.of("01 09 00 01 00 00", new AlarmChangeRequest(false, new Alarm(0, Alarm.Type.NOSPACE, ""))),
                Arguments.of(
                        "01 03 01 01 02 01 61 00 05 00 01 05 00 01 61 00 00 00 00 00 00 00 00 00 01 02 01 01 62 00",
                        txnIf(
                                compare(Compare.Target.MOD, Compare.Result.GREATER, "a", 5),
                                List.of(get("a")),
                                List.of(delete("b")))));
    }

    private static PutRequest plainPut() {
        return new PutRequest(Bytes.of("a"), Bytes.of("b"), 0, false, false, false);
    }

    @ParameterizedTest
    @MethodSource("golden")
    void theEncodingIsFixed(String hex, KvRequest request) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(KvCommands.decode(bytes)).isEqualTo(request);
        assertThat(KvCommands.encode(request)).isEqualTo(bytes);
    }

    @Test
    void everythingIsReadBackExactly() {
        RandomRequests random = new RandomRequests(5);
        for (int i = 0; i < 20_000; i++) {
            KvRequest request = random.command(1_000);
            assertThat(KvCommands.decode(KvCommands.encode(request))).isEqualTo(request);
        }
    }

    /** These are the requests that etcd accepts after a NOSPACE alarm. */
    @Test
    void requestsThatContainNoPutFreeSpace() {
        TxnRequest deletes = txnIf(
                compare(Compare.Target.MOD, Compare.Result.GREATER, "a", 5), List.of(delete("a")), List.of(get("a")));
        TxnRequest puts = txnIf(
                compare(Compare.Target.MOD, Compare.Result.GREATER, "a", 5),
                List.of(delete("a")),
                List.of(txn(put("b", "1"))));
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            for (KvRequest request : List.of(
                    delete("a", "c"),
                    new CompactRequest(3, true),
                    deletes,
                    txn(deletes),
                    new LeaseRenewRequest(List.of(1L)),
                    new LeaseRevokeRequest(1, 0),
                    new AlarmChangeRequest(true, new Alarm(1, Alarm.Type.NOSPACE, "")))) {
                assertThat(store.freesSpace(KvCommands.encode(request)))
                        .as("%s", request)
                        .isTrue();
            }
            for (KvRequest request : List.of(
                    put("a", "1"),
                    AuthorizedRequest.ofServer(put("a", "1")),
                    puts,
                    txn(puts),
                    new LeaseGrantRequest(1, 5))) {
                assertThat(store.freesSpace(KvCommands.encode(request)))
                        .as("%s", request)
                        .isFalse();
            }
            assertThat(store.freesSpace(new byte[] {1, 9})).isFalse();
        }
    }

    @Test
    void anyBytesAreDecodedOrRejectedWithAMessage() {
        RandomRequests requests = new RandomRequests(6);
        Random random = new Random(6);
        int refused = 0;
        for (int i = 0; i < 100_000; i++) {
            byte[] bytes = mutated(KvCommands.encode(requests.command(1_000)), random);
            try {
                // Bytes that happen to be valid can be encoded again.
                assertThat(KvCommands.encode(KvCommands.decode(bytes))).isNotEmpty();
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageContaining("(byte ");
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(20_000);
    }

    private static byte[] mutated(byte[] bytes, Random random) {
        byte[] out = bytes;
        for (int i = random.nextInt(3); i >= 0; i--) {
            int at = random.nextInt(out.length);
            switch (random.nextInt(3)) {
                case 0 -> out[at] = (byte) random.nextInt(256);
                case 1 -> out[at] = (byte) 0xFF;
                default -> out = Arrays.copyOf(out, Math.max(1, at + random.nextInt(3)));
            }
        }
        return out;
    }

    @Test
    void invalidSizesAllocateNoMemory() {
        byte[] hugeKey = HexFormat.of().parseHex("010100ffffffff07");
        assertThatThrownBy(() -> KvCommands.decode(hugeKey))
                .hasMessageContaining("the count 2147483647 is larger than");
        byte[] deep = new byte[3_000];
        deep[0] = 1;
        for (int i = 1; i + 2 < deep.length; i += 3) {
            deep[i] = 3;
            deep[i + 2] = 1;
        }
        assertThatThrownBy(() -> KvCommands.decode(deep)).hasMessageContaining("nested more than 200 levels deep");
        byte[] newer = {2, 1, 0};
        assertThatThrownBy(() -> KvCommands.decode(newer)).hasMessageContaining("format 2");
    }

    @Test
    void theDeepestTransactionThatTheRulesAllowFits() {
        TxnRequest txn = new TxnRequest(List.of(), List.of(), List.of());
        for (int i = 0; i < RequestRules.MAX_TXN_OPS; i++) {
            txn = Requests.txn(txn);
        }
        RequestRules.check(txn);
        assertThat(KvCommands.decode(KvCommands.encode(txn))).isEqualTo(txn);
    }

    @Test
    void requestsThatAreNotProposedCannotBeEncoded() {
        assertThatThrownBy(() -> KvCommands.encode(get("a"))).hasMessageContaining("must be read, not proposed");
        assertThatThrownBy(() -> KvCommands.encode(new AuthorizedRequest("u", 1, get("a"))))
                .hasMessageContaining("must be read, not proposed");
    }
}
