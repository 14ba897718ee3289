package io.jangada.verify.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.UnknownFieldSet;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.server.client.ServerEndpoint;
import java.io.IOException;
import java.util.Locale;

/** The steps of {@link ConsolePageTest} for the search, the values of Kubernetes, and line endings. */
record KeySteps(BrowserTab tab, ServerEndpoint server) {
    private static final String MARKUP = "<img src=x onerror='window.ran=1'>";

    /** Runs all steps in the view Keys. The store has this number of keys below {@code /jobs/}. */
    void run(int jobs) throws IOException {
        decodesKubernetes();
        survivesBadValues();
        keepsLineEndings();
        searches(jobs);
        var _ = server.kv()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(utf8("/steps/"))
                        .setRangeEnd(utf8("/steps0"))
                        .build());
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static ByteString field(int number, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        number,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(value)
                                .build())
                .build()
                .toByteString();
    }

    private static ByteString envelope(String kind, ByteString object) {
        return utf8("k8s\0")
                .concat(field(1, field(1, utf8("v1")).concat(field(2, utf8(kind)))))
                .concat(field(2, object));
    }

    private void put(String name, ByteString value) {
        var _ = server.kv()
                .put(PutRequest.newBuilder()
                        .setKey(utf8("/steps/" + name))
                        .setValue(value)
                        .build());
    }

    private void open(String name, ByteString value, String expected) {
        put(name, value);
        tab.evaluate("location.hash = 'keys?prefix=/steps/&key=/steps/' + %s", name);
        tab.awaitText("#value h2", "/steps/" + name);
        tab.awaitText("#value", expected);
    }

    private void decodesKubernetes() throws IOException {
        ByteString metadata = field(1, utf8("web")).concat(field(3, utf8("shop")));
        ByteString content = field(1, utf8("página")).concat(field(2, utf8(MARKUP + "\nend")));
        ByteString object = field(1, metadata).concat(field(2, content)).concat(utf8("\040\1"));
        open("map", envelope("ConfigMap", object), "Kubernetes ConfigMap shop/web (v1)");
        assertThat(tab.text("#value pre"))
                .isEqualTo("1:\n  1: \"web\"\n  3: \"shop\"\n2:\n  1: \"página\"\n  2: \"" + MARKUP
                        + "\n      end\"\n4: 1\n");
        tab.picture("kubernetes");
        open(
                "custom",
                utf8("{\"apiVersion\":\"a/v1\",\"kind\":\"Cart\",\"metadata\":{\"name\":\"" + MARKUP + "\"}}"),
                "Kubernetes Cart " + MARKUP + " (a/v1)");
        open("secret", utf8("k8s:enc:aescbc:v1:key1:\0\1"), "encrypted this value (aescbc, key1)");
        assertThat(tab.evaluate("[window.ran, document.querySelectorAll('main img').length]"))
                .isEqualTo(",0");
    }

    private void survivesBadValues() {
        open("truncated", envelope("Pod", utf8("\n\1x")).substring(0, 18), "cannot be decoded");
        open("length", ByteString.fromHex("6b3873000affffffffffffffffff01"), "cannot be decoded");
        open("content", envelope("Pod", utf8("\0\1")), "2: bytes 00 01");
        open("wide", envelope("Pod", utf8("\b\1".repeat(500_000))), "further fields are not shown");
        open("long", envelope("Pod", field(2, utf8("a\n".repeat(500_000)))), "Only the beginning");
        ByteString deep = utf8("x");
        for (int i = 0; i < 10_000; i++) {
            deep = BytesValue.of(deep).toByteString();
        }
        open("deep", envelope("Pod", deep), "1: bytes 0a");
    }

    private void keepsLineEndings() {
        open("crlf", utf8("a\r\nb\r\n"), "version 1");
        tab.press("#value", "Edit…");
        tab.type("value", "\nc\nd\n");
        tab.confirm("Save");
        assertThat(valueOf("crlf")).isEqualTo("\r\nc\r\nd\r\n");
        open("mixed", utf8("a\r\nb\nc\r"), "version 1");
        tab.press("#value", "Edit…");
        tab.confirm("Save");
        assertThat(valueOf("mixed")).isEqualTo("a\r\nb\nc\r");
    }

    private String valueOf(String name) {
        return server.kv()
                .range(RangeRequest.newBuilder().setKey(utf8("/steps/" + name)).build())
                .getKvs(0)
                .getValue()
                .toStringUtf8();
    }

    static void search(BrowserTab tab, String prefix, String part) {
        tab.type("prefix", prefix);
        tab.type("part", part);
        tab.key("Enter", 13, "\r");
    }

    private void searches(int jobs) throws IOException {
        search(tab, "/jobs/", "0004999");
        tab.awaitText("#list", String.format(Locale.US, "Found 1 in %,d keys.", Math.min(jobs, 50_000)));
        tab.press("#list", "/jobs/0004999");
        tab.awaitText("#value pre", "queued");
        search(tab, "", "s/00001");
        tab.awaitText("#list", "The search stopped at its limit, before /jobs/0000150.");
        tab.picture("search");
        tab.press("#list", "Continue");
        tab.awaitText("#list", "before /jobs/0000200.");
        assertThat(tab.text("#list")).contains("0000150", "0000199").doesNotContain("0000149");

        // These names exceed the bytes of one step.
        for (int i = 10; i < 30; i++) {
            put("long/" + i + "x".repeat(1 << 20), ByteString.EMPTY);
        }
        search(tab, "/steps/long/", "29");
        tab.awaitText("#list", "Found 0 in 16 keys. The search stopped at its limit");
        tab.press("#list", "Continue");
        tab.awaitText("#list", "Found 1 in 4 further keys. The search has reached the end.");
        tab.press("#list", "all keys");
    }
}
