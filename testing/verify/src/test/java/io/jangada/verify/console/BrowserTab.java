package io.jangada.verify.console;

import static org.junit.jupiter.api.Assumptions.abort;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One tab of a headless Chromium, which a test controls over the DevTools protocol. It reaches only 127.0.0.1. */
final class BrowserTab implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(90);

    private static final Gson GSON = new Gson();

    private final Map<Integer, CompletableFuture<JsonObject>> answers = new ConcurrentHashMap<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final BlockingQueue<String> pageEvents = new LinkedBlockingQueue<>();
    private final ChildProcess process;
    private final WebSocket socket;
    private @Nullable String session;
    private int lastId;

    /** Starts the browser, which saves its downloads in {@code folder/downloads}. */
    BrowserTab(Path program, Path folder) throws IOException {
        process = ChildProcess.start(
                List.of(
                        program.toString(),
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--no-proxy-server",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + folder.resolve("profile"),
                        "about:blank"),
                folder,
                Map.of("TMPDIR", folder.toString(), "HOME", folder.toString()),
                Files.createTempFile(folder, "chromium", ".log"));
        Waiting.until("the browser listens", LIMIT, () -> process.log().matches("(?s).*ws://\\S+\n.*"), process::log);
        URI address = URI.create(process.log().replaceFirst("(?s).*(ws://\\S+)\n.*", "$1"));
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(address, new Receiver())
                .join();
        String downloads = Files.createDirectories(folder.resolve("downloads")).toString();
        send("Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", downloads));
        JsonElement tab =
                send("Target.createTarget", Map.of("url", "about:blank")).get("targetId");
        session = send("Target.attachToTarget", Map.of("targetId", tab, "flatten", true))
                .get("sessionId")
                .getAsString();
        send("Runtime.enable", Map.of());
        send("Log.enable", Map.of());
        show(1280, 760, "light");
    }

    /** Returns the browser of this machine. Skips the test if there is none. */
    static Path program() {
        return program("chromium chromium-browser", "chromium");
    }

    /** Returns the program with one of these names, which spaces separate. Skips the test if there is none. */
    static Path program(String names, String debianPackage) {
        return Stream.of((System.getenv().getOrDefault("PATH", "") + ":/usr/sbin").split(":"))
                .flatMap(each -> Stream.of(names.split(" ")).map(name -> Path.of(each, name)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() -> abort("the package " + debianPackage + " is not installed"));
    }

    private final class Receiver implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                receive(JsonParser.parseString(text.toString()).getAsJsonObject());
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    private void receive(JsonObject message) {
        if (message.has("id")) {
            answerTo(message.get("id").getAsInt()).complete(message);
        } else if (message.get("method").getAsString().matches("Page.(javascriptDialogOpening|frameNavigated)")) {
            pageEvents.add(message.get("method").getAsString());
        } else if (message.get("method").getAsString().equals("Runtime.exceptionThrown")
                || message.toString().contains("\"source\":\"security\"")) {
            errors.add(message.toString());
        }
    }

    private CompletableFuture<JsonObject> answerTo(int id) {
        return answers.computeIfAbsent(id, _ -> new CompletableFuture<>());
    }

    private JsonObject send(String method, Map<String, ?> parameters) {
        int id = ++lastId;
        JsonObject request = GSON.toJsonTree(Map.of("id", id, "method", method, "params", parameters))
                .getAsJsonObject();
        if (session != null) {
            request.addProperty("sessionId", session);
        }
        socket.sendText(request.toString(), true).join();
        JsonObject answer =
                answerTo(id).orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
        answers.remove(id);
        if (answer.has("error")) {
            throw new AssertionError(request + " has failed: " + answer);
        }
        return answer.getAsJsonObject("result");
    }

    /** Returns the exceptions of scripts and the violations of the content security policy so far. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    void open(String url) {
        send("Page.navigate", Map.of("url", url));
    }

    /** Reloads the page, unless the browser asks first. Returns whether it has asked. */
    boolean asksBeforeReload() {
        send("Page.enable", Map.of());
        pageEvents.clear();
        send("Page.reload", Map.of());
        Waiting.until("the reload", LIMIT, () -> !pageEvents.isEmpty(), errors::toString);
        boolean asks = pageEvents.remove().contains("Dialog");
        if (asks) {
            send("Page.handleJavaScriptDialog", Map.of("accept", false));
        }
        return asks;
    }

    /** Sets the size of the window, and the color scheme {@code light} or {@code dark}. */
    void show(int width, int height, String scheme) {
        send(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        send(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** Returns the value of an expression as text. Each {@code %s} stands for an argument as a string literal. */
    String evaluate(String expression, String... arguments) {
        Object[] literals = Stream.of(arguments).map(GSON::toJson).toArray();
        JsonObject result = send(
                "Runtime.evaluate",
                Map.of(
                        "expression",
                        "(async () => String(await (" + expression.formatted(literals) + ")))()",
                        "awaitPromise",
                        true));
        JsonObject value = result.getAsJsonObject("result");
        return value.get(value.has("value") ? "value" : "description").getAsString();
    }

    /** Returns the visible text of the first element that matches the selector, or "". */
    String text(String selector) {
        return evaluate("document.querySelector(%s)?.innerText ?? ''", selector);
    }

    /** Waits until the expression of {@link #evaluate} is true. */
    void await(String expression, String... arguments) {
        Waiting.until(
                expression + " with " + List.of(arguments),
                LIMIT,
                () -> evaluate(expression, arguments).equals("true"),
                () -> text("body") + "\n" + errors);
    }

    void awaitText(String selector, String part) {
        await("document.querySelector(%s)?.innerText.includes(%s)", selector, part);
    }

    /** Waits until the data in an element is "live", "stale" or "unknown". */
    void awaitState(String within, String state) {
        await("document.querySelector(%s + ' .reading')?.dataset.state === %s", within, state);
    }

    /** Waits for a button or link with this text, and moves the focus to it. */
    void focus(String within, String text) {
        await(
                "[...document.querySelectorAll(%s + ' :is(a, button)')].filter(each => each.textContent === %s)"
                        + ".some(each => (each.focus(), document.activeElement === each))",
                within, text);
    }

    /** Waits for a button or link with this text, and presses Enter on it. */
    void press(String within, String text) {
        focus(within, text);
        key("Enter", 13, "\r");
    }

    /** Confirms the open dialog, and waits until its action has succeeded. */
    void confirm(String verb) {
        press("dialog", verb);
        await("!document.querySelector('dialog')");
    }

    void key(String name, int code, String text) {
        send(
                "Input.dispatchKeyEvent",
                Map.of("type", "keyDown", "key", name, "windowsVirtualKeyCode", code, "text", text));
        send("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", name, "windowsVirtualKeyCode", code));
    }

    /** Replaces the content of the field with this name. */
    void type(String name, String text) {
        // A closed dialog keeps its fields until the browser reports that it has closed.
        await(
                "[...document.getElementsByName(%s)]"
                        + ".some(field => (field.focus(), field.select(), document.activeElement === field))",
                name);
        send("Input.insertText", Map.of("text", text));
    }

    /** Saves a screenshot, if the system property {@code console.pictures} names a folder. */
    void picture(String name) throws IOException {
        String folder = System.getProperty("console.pictures");
        if (folder != null) {
            String data = send("Page.captureScreenshot", Map.of()).get("data").getAsString();
            Files.write(Path.of(folder, name + ".png"), Base64.getDecoder().decode(data));
        }
    }

    @Override
    public void close() {
        socket.abort();
        process.close();
    }
}
