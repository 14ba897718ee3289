package io.jangada.verify.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes keys in a real browser, beside another client. */
final class ConsoleEditsTest extends SingleServerPage {
    /** Fails the next write as a broken connection does. The function {@code deliver} sends it later. */
    private static final String HOLD_WRITE = """
            window.real = fetch, window.fetch = (url, options) => {
              if (!url.endsWith('txn')) return real(url, options);
              window.deliver = () => real(url, {...options, signal: null});
              window.fetch = real;
              return Promise.reject();
            }""";

    @Test
    @Tag("release")
    void anOlderVersionIsLabeledAndCannotBeChanged() throws IOException {
        BrowserTab tab = openConsole();
        put("key", "old", 0);
        put("key", "newer", 0);
        select(tab, "key", "newer");
        tab.press("#value", "1");
        tab.awaitText("#value pre", "old");
        delete("key");
        put("key", "created again", 0);

        tab.await("document.querySelectorAll('[aria-label=Versions] button').length === 1");
        assertThat(tab.text("#value")).contains("Older version").doesNotContain("Delete", "Edit");
        tab.press("#value", "Show the current value");
        tab.awaitText("#value pre", "created again");
        tab.press("#value", "Delete…");
        tab.confirm("Delete");
        tab.awaitText("#value", "does not exist");
        assertThat(tab.evaluate("document.activeElement.id")).isEqualTo("value");
    }

    @Test
    @Tag("process")
    void aSecondEnterOverwritesNoConflict() throws IOException {
        BrowserTab tab = openConsole();
        put("key", "first", 0);
        select(tab, "key", "first");
        tab.press("#value", "Edit…");
        tab.type("value", "mine");

        for (String button : new String[] {"Save", "Save", "Overwrite"}) {
            String other = "before " + button + System.nanoTime();
            put("key", other, 0);
            tab.press("dialog", button);
            tab.awaitText("dialog pre", other);
            tab.await("!document.querySelector('[aria-disabled]')");
            tab.key("Enter", 13, "\r");
            tab.await("!document.querySelector('[aria-disabled]')");
            assertThat(valueOf("key")).containsExactly(other);
        }

        tab.confirm("Overwrite");
        assertThat(valueOf("key")).containsExactly("mine");
    }

    @Test
    @Tag("release")
    void theBrowserAsksBeforeAReloadDiscardsADraft() throws IOException {
        BrowserTab tab = openConsole();
        put("key", "first", 0);
        select(tab, "key", "first");
        tab.press("#value", "Edit…");
        tab.type("value", "draft");

        assertThat(tab.asksBeforeReload()).isTrue();

        tab.confirm("Save");
        assertThat(valueOf("key")).containsExactly("draft");
        assertThat(tab.asksBeforeReload()).isFalse();
    }

    @Test
    @Tag("release")
    void anEndedLeaseIsNotPromised() throws IOException {
        BrowserTab tab = openConsole();
        grant(1);
        put("key", "first", 1);
        select(tab, "key", "first");
        tab.press("#value", "Edit…");
        tab.awaitText("dialog", "keeps its lease");
        revoke(1);

        tab.press("dialog", "Save");

        tab.awaitText("dialog [role=alert]", "deleted");
        assertThat(tab.text("dialog")).contains("without a lease").doesNotContain("keeps its lease");
    }

    @Test
    @Tag("release")
    void anUnknownOutcomeIsResolvedAfterTheDialogHasClosed() throws IOException {
        BrowserTab tab = openConsole();
        put("key", "first", 0);
        select(tab, "key", "first");
        tab.press("#value", "Edit…");
        tab.type("value", "late");
        endWithUnknownOutcome(tab, "Save");
        tab.awaitText("#value", "Unsaved draft");
        tab.evaluate("deliver()");
        tab.awaitText("#notice", "key is saved");
        tab.awaitText("#value pre", "late");
        assertThat(tab.text("#value")).doesNotContain("Unsaved");

        tab.press("#value", "Delete…");
        endWithUnknownOutcome(tab, "Delete");
        tab.awaitText("#value", "Deletion may be pending");
        tab.evaluate("deliver()");
        tab.awaitText("#notice", "key is deleted");
        put("key", "created again", 0);
        tab.awaitText("#value pre", "created again");
        assertThat(tab.text("#value")).doesNotContain("pending");
    }

    private static void endWithUnknownOutcome(BrowserTab tab, String verb) {
        tab.evaluate(HOLD_WRITE);
        tab.press("dialog", verb);
        tab.awaitText("dialog", "The outcome is unknown");
        tab.confirm("Cancel");
    }
}
