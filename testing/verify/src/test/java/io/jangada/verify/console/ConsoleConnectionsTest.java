package io.jangada.verify.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses the console in a real browser with a client certificate, and through nginx. */
@Tag("release")
final class ConsoleConnectionsTest extends SingleServerPage {
    private final String front = "127.0.0.1:" + (port + 2);

    @Test
    void aBrowserNeedsItsClientCertificate() throws IOException {
        BrowserTab.program("certutil", "libnss3-tools");
        for (String words : List.of("init", "add n1 --host 127.0.0.1", "add admin --client")) {
            ChildProcess.Finished certs = LocalCommand.run(("certs " + words + " --dir " + folder).split(" "));
            assertThat(certs.exitCode()).as(certs.output()).isZero();
        }
        startServer(
                "--listen-client-urls=http://" + address + ",https://" + front,
                "--cert-file=n1.crt",
                "--key-file=n1.key",
                "--trusted-ca-file=ca.crt");
        // The browser reads both from its home folder. The preference replaces the user's choice of the certificate.
        shell("""
                mkdir -p .pki/nssdb profile/Default
                certutil -d sql:.pki/nssdb -N --empty-password
                certutil -d sql:.pki/nssdb -A -n ca -t C,, -i ca.crt
                echo '{"profile": {"content_settings": {"exceptions": {"auto_select_certificate":
                    {"*,*": {"setting": {"filters": [{}]}}}}}}}' > profile/Default/Preferences
                """);
        try (BrowserTab without = open("https://" + front + "/console/")) {
            without.awaitText("body", "ERR_");
            assertThat(without.text("body")).doesNotContain("ERR_CERT_");
        }

        shell("""
                openssl pkcs12 -export -in admin.crt -inkey admin.key -passout pass:secret -out admin.p12
                pk12util -d sql:.pki/nssdb -i admin.p12 -W secret
                """);

        followsAndEdits(open("https://" + front + "/console/"));
    }

    @Test
    void nginxNeedsOnlyToPassOnTheHost() throws IOException {
        String nginx = BrowserTab.program("nginx", "nginx-light").toString();
        startServer("--listen-client-urls=http://" + address, "--console-without-auth", "--insecure");
        Files.writeString(folder.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; events {}
                http {
                    access_log off; client_body_temp_path .; proxy_temp_path .;
                    fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
                    server {
                        listen %s;
                        location / {
                            proxy_pass http://%s;
                            proxy_set_header Host $http_host;
                            proxy_set_header X-Forwarded-For $remote_addr;
                        }
                    }
                }
                """.formatted(front, address));
        ChildProcess proxy =
                start(List.of(nginx, "-p", folder.toString(), "-c", "nginx.conf", "-e", "stderr"), Map.of());
        Waiting.until("the proxy", BrowserTab.LIMIT, () -> HealthProbe.isHealthy(front), proxy::log);

        followsAndEdits(open("http://" + front + "/console"));
    }

    private void shell(String script) {
        ChildProcess.Finished finished = ChildProcess.run(List.of("sh", "-ec", script), folder, "", BrowserTab.LIMIT);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
    }

    private void followsAndEdits(BrowserTab tab) {
        tab.awaitText(".figures", "1 of 1");
        tab.press("header", "Keys");
        tab.awaitState("#changes", "live");
        put("key", "first", 0);
        tab.awaitText("#changes", "put\tkey");
        select(tab, "key", "first");
        tab.press("#value", "Edit…");
        tab.type("value", "second");
        tab.confirm("Save");
        assertThat(valueOf("key")).containsExactly("second");
    }
}
