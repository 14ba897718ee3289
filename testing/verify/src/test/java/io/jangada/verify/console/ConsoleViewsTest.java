package io.jangada.verify.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Looks for locks and actions in a real browser, also as a user with few permissions. */
@Tag("release")
final class ConsoleViewsTest extends SingleServerPage {
    @Test
    void aLockIsFoundByItsName() throws IOException {
        BrowserTab tab = openConsole();
        for (int lease = 1; lease <= 62; lease++) {
            grant(lease);
            put("deploy/log/" + lease + "x", "no lock", lease);
        }
        put("deploy/lock/3e", "", 62);
        tab.press("header", "Leases");
        tab.awaitText("#omitted", "25 of 62 leases");

        tab.type("name", "deploy");
        tab.key("Enter", 13, "\r");

        tab.awaitText("tbody", "deploy/lock\t3e");
        tab.evaluate("location.hash = 'leases?from=75'");
        tab.awaitText("main", "There are no further leases");
    }

    @Test
    void aUserSeesItsLocksAndOnlyItsActions() throws IOException {
        BrowserTab tab = openConsole();
        grant(1);
        grant(2);
        put("app/lock/1", "", 1);
        put("secret/lock/2", "", 2);
        put("app/key", "writable", 0);
        put("read/key", "readable", 0);
        createUsers();
        ConsolePageTest.logIn(tab, "user");

        tab.press("header", "Leases");
        tab.awaitText("tbody", "app/lock");
        assertThat(tab.text("main")).contains("that your roles may read").doesNotContain("secret");

        tab.press("header", "Cluster");
        tab.awaitText(".figures", "1 of 1");
        assertThat(tab.text("main")).doesNotContain("Compact", "backup");
        select(tab, "read/key", "readable");
        tab.awaitText("#value", "Read-only");
        assertThat(tab.text("#value")).doesNotContain("Edit", "Delete");
        select(tab, "app/key", "writable");
        tab.press("#value", "Edit…");
        tab.confirm("Save");

        tab.press("main", "New key…");
        tab.type("key", "write/key");
        tab.press("dialog", "Save");
        tab.awaitText("dialog", "needs the permissions to read and to write this key");
    }

    private void createUsers() {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(server.channel());
        for (String name : List.of("root", "user")) {
            var _ = auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword(name + "-password")
                    .build());
            var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
            var _ = auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(name)
                    .build());
        }
        Map.of("app", Permission.Type.READWRITE, "read", Permission.Type.READ, "write", Permission.Type.WRITE)
                .forEach((prefix, type) -> {
                    var _ = auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                            .setName("user")
                            .setPerm(Permission.newBuilder()
                                    .setPermType(type)
                                    .setKey(utf8(prefix + "/"))
                                    .setRangeEnd(utf8(prefix + "0")))
                            .build());
                });
        var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    @Test
    void aWrongRevisionForACompactionIsExplained() throws IOException {
        BrowserTab tab = openConsole();
        tab.press("main", "Compact…");
        for (String revision : List.of("1000", "9".repeat(30))) {
            tab.type("revision", revision);
            tab.press("dialog", "Compact");
            tab.await("!document.querySelector('[aria-disabled]')");
            assertThat(tab.text("dialog [role=alert]")).contains("The current revision is 1.");
        }
    }

    @Test
    void staleTextKeepsItsContrastAndAPhoneHasLargeButtons() throws IOException {
        BrowserTab tab = openConsole();
        tab.show(375, 800, "light");
        tab.evaluate("window.fetch = () => Promise.reject()");
        tab.awaitState("main", "stale");

        assertThat(tab.evaluate("getComputedStyle(document.querySelector('.reading > .view')).opacity"))
                .isEqualTo("1");
        assertThat(tab.evaluate("Math.min(...[...document.querySelectorAll('button')].map(b => b.offsetHeight))"))
                .isEqualTo("44");
    }
}
