package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.MethodDescriptor;
import io.jangada.verify.fuzz.Pieces.Piece;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** HTTP/1.1: the JSON gateway and the plain endpoints. The target adds the lengths of bodies and chunks. */
final class HttpTarget extends ClientPortTarget {
    private static final int TEXT = 0;
    /** The piece ends the headers with its length, and follows them. */
    private static final int BODY = 1;

    private static final int CHUNK = 2;
    private static final int KINDS = 3;

    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d{3}) ");
    private static final Pattern ERROR = Pattern.compile("\\{\"error\":\"([^\"]*)");

    private static final Map<String, String> PATHS = Map.of(
            "Range", "kv/range",
            "Txn", "kv/txn",
            "Watch", "watch",
            "LeaseKeepAlive", "lease/keepalive",
            "RoleGrantPermission", "auth/role/grant");

    HttpTarget() throws IOException {}

    @Override
    public List<byte[]> startInputs() throws IOException {
        List<byte[]> inputs = new ArrayList<>();
        for (MethodDescriptor<?, ?> method : SampleRequests.METHODS) {
            String path = PATHS.get(String.valueOf(method.getBareMethodName()));
            if (path != null) {
                byte[] body = SampleRequests.json(SampleRequests.of(method, 0));
                String start = "POST /v3/" + path + " HTTP/1.1\r\nHost: a\r\nAuthorization: token\r\n";
                inputs.add(Pieces.join(text(start + "Grpc-Timeout: 5S\r\n"), Pieces.piece(BODY, body)));
                inputs.add(Pieces.join(
                        text(start + "Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n"),
                        Pieces.piece(CHUNK, body),
                        text("0\r\n\r\n")));
            }
        }
        for (String path :
                List.of("/health?serializable=true&exclude=NOSPACE", "/readyz?verbose&exclude=a%20b", "/livez")) {
            inputs.add(Pieces.join(text("HEAD /version HTTP/1.1\r\n\r\nGET " + path + " HTTP/1.0\r\n\r\n")));
        }
        inputs.add(Pieces.join(
                text("OPTIONS /v3/kv/put HTTP/1.1\r\nOrigin: https://a.invalid\r\n"),
                text("Access-Control-Request-Method: POST\r\nConnection: close\r\n\r\n")));
        return inputs;
    }

    private static Piece text(String text) {
        return Pieces.piece(TEXT, text.getBytes(UTF_8));
    }

    @Override
    byte[] requestOf(List<Piece> pieces) {
        StringBuilder request = new StringBuilder();
        for (Piece piece : pieces) {
            String text = new String(piece.bytes(), ISO_8859_1);
            request.append(
                    switch (piece.kind() % KINDS) {
                        case BODY -> "Content-Length: " + piece.length() + "\r\n\r\n" + text;
                        case CHUNK -> Integer.toHexString(piece.length()) + "\r\n" + text + "\r\n";
                        default -> text;
                    });
        }
        return request.toString().getBytes(ISO_8859_1);
    }

    @Override
    boolean isAccepted(byte[] response) {
        String text = new String(response, ISO_8859_1);
        List<String> statuses =
                STATUS.matcher(text).results().map(found -> found.group(1)).toList();
        if (statuses.contains("500")
                || ERROR.matcher(text).results().anyMatch(found -> Rejection.isUnclear(found.group(1)))) {
            throw new AssertionError("The response is not a clear error: " + text);
        }
        return Collections.disjoint(statuses, List.of("400", "404", "405", "415", "431"));
    }
}
