package io.jangada.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.WatchGrpc;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the parser of JSON requests. Single quotes stand for double ones. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JsonRequestsTest {
    private static final MethodDescriptor<?, ?> RANGE = KVGrpc.getRangeMethod();
    private static final MethodDescriptor<?, ?> TXN = KVGrpc.getTxnMethod();
    private static final MethodDescriptor<?, ?> GRANT = LeaseGrpc.getLeaseGrantMethod();
    private static final MethodDescriptor<?, ?> ALARM = MaintenanceGrpc.getAlarmMethod();
    private static final MethodDescriptor<?, ?> WATCH = WatchGrpc.getWatchMethod();
    private static final MethodDescriptor<?, ?> LOGIN = AuthGrpc.getAuthenticateMethod();

    @Test
    void everyRequestThatProtobufPrintsIsRead() throws Exception {
        Random random = new Random(29);
        List<JsonFormat.Printer> printers = List.of(
                JsonFormat.printer(),
                JsonFormat.printer().preservingProtoFieldNames().printingEnumsAsInts(),
                JsonFormat.printer().alwaysPrintFieldsWithNoPresence());
        List<MethodDescriptor<?, ?>> methods = Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        WatchGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .toList();
        for (MethodDescriptor<?, ?> method : methods) {
            Message empty = (Message) method.parseRequest(InputStream.nullInputStream());
            for (int i = 0; i < 30; i++) {
                Message request = sample(empty.newBuilderForType(), random, 6);
                String json = printers.get(i % printers.size()).print(request);
                assertThat(readExactly(method, json)).as(json).isEqualTo(List.of(request));
            }
        }
    }

    private static Message sample(Message.Builder message, Random random, int levels) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            for (int i = levels == 0 ? 0 : random.nextInt(3); i > 0; i--) {
                Object value = switch (field.getJavaType()) {
                    case MESSAGE -> sample(message.newBuilderForField(field), random, levels - 1);
                    case LONG -> random.nextLong() >> random.nextInt(64);
                    case BOOLEAN -> random.nextBoolean();
                    case STRING -> "é\n\"😀".repeat(random.nextInt(40));
                    case BYTE_STRING -> ByteString.copyFromUtf8("ÿ?>".repeat(random.nextInt(40)));
                    case ENUM -> {
                        List<?> values = field.getEnumType().getValues();
                        yield values.get(random.nextInt(values.size()));
                    }
                    default -> throw new AssertionError("the parser does not know the type of " + field);
                };
                if (field.isRepeated()) {
                    message.addRepeatedField(field, value);
                } else {
                    message.setField(field, value);
                }
            }
        }
        return message.build();
    }

    @Test
    void anIntegerHasSeveralForms() {
        for (String ten : List.of("'10'", "10.0", "1e1", "'1E+1'", "100e-1", "' 10'", "'+010'")) {
            assertSame(RANGE, "{'limit':" + ten + "}", "{'limit':10}");
        }
        assertSame(RANGE, "{'limit':-0}", "{}");
    }

    /** Lua writes a number with more than 14 digits in this form, and so rounds it. */
    @Test
    void aRevisionWithAnExponentIsRejected() {
        for (String rounded : List.of("1.7995218479021e+15", "'1.7995218479021E15'", "1e1")) {
            assertThat(List.of(
                            rejection(RANGE, "{'revision':" + rounded + "}"),
                            rejection(RANGE, "{'minModRevision':" + rounded + "}"),
                            rejection(TXN, "{'compare':[{'create_revision':" + rounded + "}]}"),
                            rejection(WATCH, "{'create_request':{'start_revision':" + rounded + "}}"),
                            rejection(ElectionGrpc.getResignMethod(), "{'leader':{'rev':" + rounded + "}}")))
                    .allMatch(text -> text.contains("a revision without an exponent"));
        }
        assertSame(RANGE, "{'revision':10.0}", "{'revision':10}");
    }

    @Test
    void aNumberIsCheckedBeforeItIsExpanded() {
        for (String number : List.of(
                "'1e300000000'",
                "1e300000000",
                "'1e-300000000'",
                "'1e99999999999999999999'",
                "'" + "9".repeat(3_000_000) + "'",
                "'0." + "0".repeat(3_000_000) + "1'",
                "9".repeat(3_000_000))) {
            assertThat(rejection(ALARM, "{'memberID':" + number + "}")).contains("memberID");
            assertThat(rejection(ALARM, "{'action':" + number + "}")).contains("action");
            assertThat(rejection(RANGE, "{'limit':" + number + "}")).contains("limit");
        }
    }

    @Test
    void aNumberMustBeAnIntegerInTheRangeOfItsField() {
        for (String number : List.of("1.5", "'1e-1'", "''", "'0x10'", "'٣'", "true", "[1]", "9223372036854775808")) {
            assertThat(rejection(RANGE, "{'limit':" + number + "}"))
                    .contains("limit", "integer from -9223372036854775808 to 9223372036854775807");
        }
        for (String number : List.of("-1", "'18446744073709551616'", "1e999")) {
            assertThat(rejection(ALARM, "{'memberID':" + number + "}"))
                    .contains("memberID", "integer from 0 to 18446744073709551615");
        }
    }

    @Test
    void anUnknownEnumValueIsRejectedWithItsName() {
        assertThat(rejection(TXN, "{'compare':[{},{'result':'not_equal'}]}"))
                .isEqualTo("the JSON request is invalid: compare[1].result is 'not_equal', but must be one of EQUAL,"
                        + " GREATER, LESS, NOT_EQUAL");
        assertThat(rejection(WATCH, "{'create_request':{'filters':['NOPUT','NO_DELETE']}}"))
                .contains("filters[1] is 'NO_DELETE'");
        for (String value : List.of("7", "-1", "4294967297", "1.5", "''", "true", "['ASCEND']")) {
            assertThat(rejection(RANGE, "{'sort_order':" + value + "}")).contains("sort_order", "ASCEND, DESCEND");
        }
        assertSame(RANGE, "{'sort_order':'2'}", "{'sort_order':'DESCEND'}");
    }

    @Test
    void aMisspeltFieldIsRejectedWithItsName() {
        assertThat(rejection(GRANT, "{'ttl':60}")).endsWith("unknown field 'ttl'; did you mean 'TTL'?");
        assertThat(rejection(RANGE, "{'RANGE-END':'YQ=='}")).contains("'RANGE-END'", "'range_end'");
        assertThat(rejection(TXN, "{'success':[{'request_put':{'leese':5}}]}"))
                .contains("'success[0].request_put.leese'", "'lease'");
        assertThat(rejection(WATCH, "{'create_request':{'start_revison':5}}")).contains("'start_revision'");
    }

    @Test
    void everyUnknownFieldOfATransactionIsRejected() {
        assertThat(rejection(TXN, "{'if':[{'key':'YQ=='}]}")).contains("'if'", "compare, success, failure");
        assertThat(rejection(TXN, "{'compare':[{'operator':'LESS'}]}")).contains("'compare[0].operator'");
        assertThat(rejection(TXN, "{'success':[{'put':{}}]}")).contains("'success[0].put'", "request_put");
    }

    @Test
    void otherUnknownFieldsAreIgnoredAsInEtcd() {
        assertSame(RANGE, "{'timeout':1e300000000,'key':'YQ==','retry':{'a':[null,true]}}", "{'key':'YQ=='}");
        assertSame(GRANT, "{'x':1,'" + "n".repeat(256) + "':1}", "{}");
        assertThat(rejection(GRANT, "{'" + "n".repeat(3_000_000) + "':")).contains("name has more than 256 characters");
        assertThat(rejection(RANGE, "{" + "'unknown':1,".repeat(50_000) + "'key':''}"))
                .contains("more than 1000 unknown fields");
    }

    @Test
    void aValueNeverReplacesAnother() {
        assertThat(rejection(TXN, "{'compare':[{}],'compare':[]}")).contains("compare is set twice");
        assertThat(rejection(RANGE, "{'range_end':'','rangeEnd':''}")).contains("rangeEnd is set twice");
        assertThat(rejection(TXN, "{'success':[{'request_put':{},'request_range':{}}]}"))
                .contains("request_range", "request_put");
    }

    @Test
    void nullIsAnAbsentFieldButNoItemOfAList() {
        assertSame(RANGE, "{'key':null,'limit':null,'sort_order':null,'lmit':null}", "null");
        assertSame(TXN, "{'failure':null,'compare':[{'value':'YQ==','version':null}]}", "{'compare':[{'value':'YQ'}]}");
        assertThat(rejection(TXN, "{'success':[null]}")).contains("success[0] is null");
    }

    @Test
    void base64MayHaveLineBreaksAndTheAlphabetForUrls() {
        assertSame(RANGE, "{'key':'+/+/\\r\\nYQ==\\n'}", "{'key':'-_-_YQ'}");
        for (String value : List.of("'a b'", "'YQ==YQ=='", "'Y'", "'ÿÿÿÿ'", "1234", "true", "[97]", "{}")) {
            assertThat(rejection(RANGE, "{'key':" + value + "}")).contains("key", "Base64");
        }
    }

    @Test
    void aValueOfAnotherTypeIsRejected() {
        assertThat(rejection(TXN, "{'compare':{}}")).contains("compare is an object, but must be a list");
        assertThat(rejection(TXN, "{'compare':[[]]}")).contains("compare[0] is a list, but must be an object");
        assertThat(rejection(RANGE, "{'keys_only':1}")).contains("keys_only is '1', but must be true or false");
        assertThat(rejection(LOGIN, "{'name':['a']}")).contains("name is a list, but must be a string");
        assertSame(RANGE, "{'keys_only':'true','count_only':'false'}", "{'keys_only':true}");
        assertSame(LOGIN, "{'password':1234}", "{'password':'1234'}");
    }

    /** A replacement character would make different passwords equal. */
    @Test
    void textMustBeValidUnicode() {
        assertThat(rejection(LOGIN, "{'password':'secret\\ud800'}"))
                .contains("password", "surrogate")
                .doesNotContain("secret");
        byte[] latin1 = "{\"password\":\"é\"}".getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> JsonRequests.messages(LOGIN, Unpooled.wrappedBuffer(latin1)))
                .hasMessageContaining("UTF-8");
    }

    @Test
    void theValuesOfAllRequestsOfAStreamAreCounted() {
        assertThat(read(WATCH, "{}".repeat(100_000))).hasSize(100_000);
        assertThat(rejection(WATCH, "{}".repeat(100_001))).contains("more than 100000 values");
        assertThat(rejection(TXN, "{'compare':[" + "{},".repeat(100_000) + "{}]}"))
                .contains("more than 100000 values");
        assertThat(read(LOGIN, "{'password':'" + ",".repeat(200_000) + "'}")).hasSize(1);
    }

    @Test
    void anErrorRepeatsLittleOfTheRequest() {
        String name = "n".repeat(256);
        assertThat(rejection(TXN, "{'" + name + "':1}")).contains("nnn…");
        assertThat(rejection(RANGE, "{'" + name + "':}")).contains("line 1 column");
        assertThat(rejection(RANGE, "{'sort_order':'" + name.repeat(10_000) + "'}"))
                .contains("nnn…", "ASCEND");
    }

    private static void assertSame(MethodDescriptor<?, ?> method, String json, String expected) {
        assertThat(read(method, json)).isEqualTo(read(method, expected));
    }

    private static String rejection(MethodDescriptor<?, ?> method, String json) {
        StatusRuntimeException error = catchThrowableOfType(StatusRuntimeException.class, () -> read(method, json));
        assertThat(error).as("the error for %.80s", json).isNotNull();
        assertThat(error.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        String description = String.valueOf(error.getStatus().getDescription());
        assertThat(description.length()).isLessThan(400);
        return description;
    }

    private static List<?> read(MethodDescriptor<?, ?> method, String json) {
        return readExactly(method, json.replace('\'', '"'));
    }

    private static List<?> readExactly(MethodDescriptor<?, ?> method, String json) {
        ByteBuf messages = JsonRequests.messages(method, Unpooled.wrappedBuffer(json.getBytes(StandardCharsets.UTF_8)));
        List<Object> requests = new ArrayList<>();
        while (messages.isReadable()) {
            requests.add(MessageCost.parse(
                    method, messages.readSlice(messages.skipBytes(1).readInt()).nioBuffer()));
        }
        return requests;
    }
}
