package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keeps one start sequence and one TLS set-up, so that a fix applies to all commands and ports. */
final class SingleSetupTest {
    private static final Map<Path, String> MAIN = SourceTree.files(".java").stream()
            .filter(file -> SourceTree.root()
                    .relativize(file)
                    .toString()
                    .matches("(library|integrations|server).*\\bsrc.main\\b.*"))
            .collect(Collectors.toMap(file -> file, SourceTree::read));

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "JangadaServer(\\.|::)start\\b; ServerProcess",
                "ProcessLog(\\.|::)configure; ServerProcess",
                "SystemdNotification(\\.|::)ready; ServerProcess",
                "createSSLEngine|getSocketFactory|getServerSocketFactory; TlsSetup",
                "set(NeedClientAuth|WantClientAuth|UseClientMode|EndpointIdentification); TlsSetup",
                "SSLContext\\.get(Instance|Default); TlsCredentials",
                "ManagerFactory\\.getInstance|KeyStore\\.getInstance; AuthorityTrust",
                // The client of gRPC needs a context of Netty. Its keys and authorities come from TlsCredentials.
                "SslContextBuilder; ServerTrust",
                "LdapName; CertificateName"
            })
    void onlyOneClassHasTheCode(String code, String owner) {
        Predicate<String> hasCode = Pattern.compile(code).asPredicate();
        assertThat(MAIN.entrySet().stream()
                        .filter(file -> hasCode.test(file.getValue()))
                        .map(file -> String.valueOf(file.getKey().getFileName())))
                .as("files with %s; use %s instead", code, owner)
                .containsExactly(owner + ".java");
    }
}
