package io.jangada.verify.golden;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Golden answers about users, roles and permissions. Each line is a request: its user, or {@code -}; its path and its
 * JSON, in which keys are in angle brackets; and the answer.
 */
final class GoldenUsersTest {
    private static final String MANAGEMENT = """
            - auth/user/add {'password':'a'} -> 3 user name is empty
            - auth/user/add {'name':'root','password':'r'} -> ok
            - auth/user/add {'name':'root','password':'r'} -> 9 user name already exists
            - auth/user/changepw {'name':'none','password':'r'} -> 9 user name not found
            - auth/user/delete {'name':'none'} -> 9 user name not found
            - auth/user/grant {'user':'none','role':'r'} -> 9 user name not found
            - auth/user/grant {'user':'root','role':'none'} -> 9 role name not found
            - auth/user/revoke {'name':'none','role':'r'} -> 9 user name not found
            - auth/user/revoke {'name':'root','role':'none'} -> 9 role is not granted to the user
            - auth/user/get {'name':'none'} -> 9 user name not found
            - auth/role/add {} -> 3 role name is empty
            - auth/role/add {'name':'r'} -> ok
            - auth/role/add {'name':'r'} -> 9 role name already exists
            - auth/role/get {'role':'none'} -> 9 role name not found
            - auth/role/delete {'role':'none'} -> 9 role name not found
            - auth/role/grant {'name':'none','perm':{'key':'<a>'}} -> 9 role name not found
            - auth/role/revoke {'role':'none','key':'<a>'} -> 9 role name not found
            - auth/role/revoke {'role':'r','key':'<a>'} -> 9 permission is not granted to the role
            - auth/disable {} -> ok
            - auth/enable {} -> 9 root user does not have root role
            - auth/role/add {'name':'root'} -> ok
            - auth/user/grant {'user':'root','role':'root'} -> ok
            - auth/user/grant {'user':'root','role':'root'} -> ok
            """;

    private static final String PERMISSIONS = """
            - auth/role/grant {'name':'r','perm':{'permType':'READ','key':'<a>','range_end':'<b>'}} -> ok
            - auth/role/grant {'name':'r','perm':{'permType':'READ','key':'<b>','range_end':'<c>'}} -> ok
            - auth/role/grant {'name':'r','perm':{'permType':'READ','key':'<one>'}} -> ok
            - auth/role/grant {'name':'r','perm':{'permType':'READ','key':'<x>','range_end':'<END>'}} -> ok
            - auth/role/add {'name':'w'} -> ok
            - auth/role/grant {'name':'w','perm':{'permType':'WRITE','key':'<a>','range_end':'<c>'}} -> ok
            - auth/user/add {'name':'reader','password':'p'} -> ok
            - auth/user/add {'name':'writer','password':'p'} -> ok
            - auth/user/grant {'user':'reader','role':'r'} -> ok
            - auth/user/grant {'user':'writer','role':'w'} -> ok
            - auth/authenticate {'name':'root','password':'r'} -> 9 authentication is not enabled
            - auth/enable {} -> ok
            - auth/enable {} -> 3 user name is empty
            - auth/authenticate {'name':'root','password':'x'} -> 3 authentication failed, invalid user ID or password
            - auth/authenticate {'name':'none','password':'x'} -> 3 authentication failed, invalid user ID or password
            """;

    private static final String KEYS = """
            - kv/range {'key':'<a>'} -> 3 user name is empty
            reader kv/range {'key':'<a>'} -> ok
            reader kv/range {'key':'<a>','range_end':'<c>'} -> ok
            reader kv/range {'key':'<a>','range_end':'<d>'} -> 7 permission denied
            reader kv/range {'key':'<one>'} -> ok
            reader kv/range {'key':'<one>','range_end':'<onf>'} -> 7 permission denied
            reader kv/range {'key':'<x>','range_end':'<END>'} -> ok
            reader kv/range {'key':'<x>','range_end':'<z>'} -> ok
            reader kv/range {'key':'<w>','range_end':'<END>'} -> 7 permission denied
            reader kv/range {'key':'<END>','range_end':'<END>'} -> 7 permission denied
            reader kv/range {'key':'<d>'} -> 7 permission denied
            reader kv/put {'key':'<a>'} -> 7 permission denied
            reader kv/deleterange {'key':'<a>'} -> 7 permission denied
            reader kv/txn {'compare':[{'key':'<a>'}],'success':[{'request_range':{'key':'<b>'}}]} -> ok
            reader kv/txn {'compare':[{'key':'<d>'}]} -> 7 permission denied
            reader kv/txn {'compare':[{'key':'<a>'}],'failure':[{'request_put':{'key':'<b>'}}]} -> 7 permission denied
            writer kv/put {'key':'<a>'} -> ok
            writer kv/put {'key':'<a>','prev_kv':true} -> 7 permission denied
            writer kv/range {'key':'<a>'} -> 7 permission denied
            writer kv/txn {'success':[{'request_put':{'key':'<b>'}}]} -> ok
            writer kv/txn {'compare':[{'key':'<a>'}]} -> 7 permission denied
            writer kv/deleterange {'key':'<a>','range_end':'<c>'} -> ok
            writer kv/deleterange {'key':'<a>','prev_kv':true} -> 7 permission denied
            writer kv/deleterange {'key':'<a>','range_end':'<d>'} -> 7 permission denied
            root kv/range {'key':'<END>','range_end':'<END>'} -> ok
            """;

    private static final String USERS = """
            reader auth/user/get {'name':'reader'} -> ok
            reader auth/user/get {'name':'writer'} -> 7 permission denied
            reader auth/user/get {'name':'none'} -> 7 permission denied
            reader auth/role/get {'role':'r'} -> ok
            reader auth/role/get {'role':'w'} -> 7 permission denied
            reader auth/role/get {'role':'none'} -> 7 permission denied
            reader auth/user/list {} -> 7 permission denied
            reader auth/user/changepw {'name':'reader','password':'a'} -> 7 permission denied
            - auth/user/list {} -> 3 user name is empty
            root auth/enable {} -> ok
            root auth/user/delete {'name':'root'} -> 3 invalid auth management
            root auth/role/delete {'role':'root'} -> 3 invalid auth management
            root auth/user/revoke {'name':'root','role':'root'} -> 3 invalid auth management
            root auth/disable {} -> ok
            - kv/range {'key':'<a>'} -> ok
            """;

    private static final Pattern KEY = Pattern.compile("<([^>]*)>");
    private static final Pattern ERROR = Pattern.compile("\"message\":\"(?:etcdserver: )?([^\"]*)\"");
    private static final Pattern CODE = Pattern.compile("\"code\":(\\d+)");
    private static final Pattern TOKEN = Pattern.compile("\"token\":\"([^\"]*)\"");

    private final Map<String, String> tokens = new HashMap<>();

    @ParameterizedTest
    @MethodSource(Target.SELECTED)
    void usersRolesAndPermissions(Target target) throws Exception {
        try (GrpcMembers members = GoldenTargets.fresh(target)) {
            String endpoint = members.endpoints().get(0);
            check(endpoint, MANAGEMENT);
            check(endpoint, PERMISSIONS);
            for (String user : List.of("root r", "reader p", "writer p")) {
                logIn(endpoint, user.split(" ")[0], user.split(" ")[1]);
            }
            check(endpoint, KEYS);
            check(endpoint, USERS);
        }
    }

    private void logIn(String endpoint, String user, String password) throws IOException {
        String answer = post(endpoint, "", "auth/authenticate {'name':'" + user + "','password':'" + password + "'}")
                .body();
        Matcher token = TOKEN.matcher(answer);
        assertThat(token.find()).as(answer).isTrue();
        tokens.put(user, token.group(1));
    }

    /** Sends the requests and compares all answers at once. */
    private void check(String endpoint, String expected) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line : expected.lines().toList()) {
            String request = line.substring(0, line.indexOf(" -> "));
            String[] parts = request.split(" ", 2);
            Answer response = post(endpoint, tokens.getOrDefault(parts[0], ""), parts[1]);
            lines.add(request + " -> " + (response.status() == 200 ? "ok" : errorIn(response.body())));
        }
        assertThat(String.join("\n", lines)).isEqualTo(expected.strip());
    }

    private static String errorIn(String body) {
        Matcher code = CODE.matcher(body);
        Matcher text = ERROR.matcher(body);
        return code.find() && text.find() ? code.group(1) + " " + text.group(1) : body;
    }

    private record Answer(int status, String body) {}

    /** Uses the older HTTP client of Java, because the newer one fails at the trailers of etcd's errors. */
    private static Answer post(String endpoint, String token, String request) throws IOException {
        String[] parts = request.split(" ", 2);
        String body = KEY.matcher(parts[1]).replaceAll(key -> encoded(key.group(1)));
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + endpoint + "/v3/" + parts[0]).toURL().openConnection();
        connection.setDoOutput(true);
        if (!token.isEmpty()) {
            connection.setRequestProperty("Authorization", token);
        }
        connection.getOutputStream().write(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        int status = connection.getResponseCode();
        try (InputStream answer = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return new Answer(status, new String(answer.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Returns the key in Base64. END is the zero byte, which stands for the first or the last key. */
    private static String encoded(String key) {
        return Base64.getEncoder().encodeToString(key.replace("END", "\0").getBytes(StandardCharsets.UTF_8));
    }
}
