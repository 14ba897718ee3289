package io.jangada.labs.trace;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs a headless browser, with a new process and a temporary profile for each page. */
final class Chromium {
    private static final long LIMIT_SECONDS = 90;
    /** The virtual time that a page has for all its timers. */
    private static final int BUDGET_MILLIS = 10_000;

    private final Path program;
    private final Path folder;

    private Chromium(Path program, Path folder) {
        this.program = program;
        this.folder = folder;
    }

    /**
     * Returns the browser of this machine, which writes its files into this folder. Skips the test if there is no
     * browser.
     */
    static Chromium inFolder(Path folder) {
        return new Chromium(program().orElseGet(() -> abort("chromium is not installed (package chromium)")), folder);
    }

    private static Optional<Path> program() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Stream.of(path.split(":"))
                .flatMap(each -> Stream.of(Path.of(each, "chromium"), Path.of(each, "chromium-browser")))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Returns the document after the scripts of the page have run. */
    String dom(Path page, String hash) throws IOException, InterruptedException {
        return run(page, hash, "--dump-dom", "--virtual-time-budget=" + BUDGET_MILLIS);
    }

    /** Same as {@link #dom}, but in real time, for measurements. */
    String domInRealTime(Path page, String hash) throws IOException, InterruptedException {
        return run(page, hash, "--dump-dom");
    }

    /** Saves a picture of the page to this file, 1440 by 900 pixels. */
    void picture(Path page, String hash, Path file) throws IOException, InterruptedException {
        run(page, hash, "--screenshot=" + file, "--hide-scrollbars", "--virtual-time-budget=" + BUDGET_MILLIS);
    }

    private String run(Path page, String hash, String... what) throws IOException, InterruptedException {
        Path profile = Files.createTempDirectory(folder, "profile");
        Path out = Files.createTempFile(folder, "chromium", ".out");
        Path err = Files.createTempFile(folder, "chromium", ".err");
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--no-first-run",
                "--disable-background-networking",
                "--window-size=1440,900",
                "--force-device-scale-factor=1",
                "--user-data-dir=" + profile));
        command.addAll(List.of(what));
        command.add(URI.create(page.toUri() + hash).toString());
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError(
                        "chromium took more than " + LIMIT_SECONDS + " s: " + command + "\n" + Files.readString(err));
            }
            if (process.exitValue() != 0) {
                throw new AssertionError(
                        "chromium ended with " + process.exitValue() + ": " + command + "\n" + Files.readString(err));
            }
            return Files.readString(out);
        } finally {
            end(process, profile);
            delete(profile);
        }
    }

    /**
     * Kills the browser and its helper processes. Some helpers are not its descendants, but the command lines of all
     * contain the profile folder.
     */
    private static void end(Process process, Path profile) {
        Stream<ProcessHandle> helpers = ProcessHandle.allProcesses()
                .filter(each -> each.info().commandLine().orElse("").contains(profile.toString()));
        List<ProcessHandle> family = Stream.of(Stream.of(process.toHandle()), process.descendants(), helpers)
                .flatMap(Function.identity())
                .distinct()
                .toList();
        family.forEach(ProcessHandle::destroyForcibly);
        family.forEach(each -> each.onExit().join());
    }

    private static void delete(Path profile) throws IOException {
        List<Path> files;
        try (Stream<Path> walk = Files.walk(profile)) {
            files = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }
}
