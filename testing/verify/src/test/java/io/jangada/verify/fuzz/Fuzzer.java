package io.jangada.verify.fuzz;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.TreeRemoval;
import java.io.File;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs Jazzer on one target in a process of its own, because Jazzer changes classes and ends its process. */
final class Fuzzer {
    private static final Pattern SUMMARY = Pattern.compile("(?s)DONE +cov: (\\d+).*inputs: (\\d+), accepted: (\\d+)");

    /** Each sanitizer slows the start. The one that stays enabled prevents network connections. */
    private static final List<String> UNUSED_SANITIZERS = List.of(
            "ClojureLangHooks",
            "Deserialization",
            "ExpressionLanguageInjection",
            "FilePathTraversal",
            "LdapInjection",
            "NamingContextLookup",
            "OsCommandInjection",
            "ReflectiveCall",
            "RegexInjection",
            "RegexRoadblocks",
            "ScriptEngineInjection",
            "SqlInjection",
            "TemplateInjection",
            "UnsafeSanitizer",
            "XmlParserSsrfGuidance",
            "XPathInjection");

    /** Jazzer reads all classes on its class path at the start, so large libraries that no target uses stay off it. */
    private static final Pattern TEST_LIBRARIES = Pattern.compile(
            "archunit|assertj|byte-buddy|etcd-java|grpc-netty-shaded|jackson|jangada-(labs|testkit)|jetcd|junit|vertx");

    /** Jazzer also reads all modules of the JDK, unless they are limited. */
    private static final String MODULES = Stream.of(
                    "java.instrument",
                    "java.logging",
                    "java.naming",
                    "java.xml",
                    "jdk.attach",
                    "jdk.crypto.ec",
                    "jdk.jfr",
                    "jdk.management",
                    "jdk.unsupported")
            .filter(name -> ModuleFinder.ofSystem().find(name).isPresent())
            .collect(Collectors.joining(","));

    private final FuzzTarget target;
    private final Path folder;

    /**
     * The outcome of a run.
     *
     * @param finding the file with the input that has failed, or null
     */
    record Result(int exitCode, String output, @Nullable Path finding) {
        /** Returns the number of inputs, how many the parser has accepted, and the branches that they have reached. */
        String summary() {
            Matcher numbers = SUMMARY.matcher(output);
            if (!numbers.find()) {
                throw new AssertionError("Jazzer has not finished:\n" + output);
            }
            return numbers.group(2) + " inputs, " + numbers.group(3) + " accepted, " + numbers.group(1) + " edges";
        }
    }

    /** Creates a fuzzer that replaces this folder with its inputs, its output and its finding. */
    Fuzzer(FuzzTarget target, Path folder) {
        this.target = target;
        this.folder = folder.toAbsolutePath();
    }

    /** Returns whether Jazzer has a native library for this platform. */
    static boolean isAvailable() {
        String system = System.getProperty("os.name");
        String processor = System.getProperty("os.arch");
        boolean intel = processor.equals("amd64") || processor.equals("x86_64");
        // The library for Linux needs glibc.
        boolean glibc = system.equals("Linux") && !Files.exists(Path.of("/etc/alpine-release"));
        return system.startsWith("Windows")
                ? intel
                : (glibc || system.startsWith("Mac")) && (intel || processor.equals("aarch64"));
    }

    /** Tries this number of inputs. */
    Result run(int seed, int inputs) throws Exception {
        List<String> options = List.of("-seed=" + seed, "-runs=" + inputs, "-max_len=8192");
        return run(List.of(ServerCommand.SHORT_RUN), options, Duration.ZERO);
    }

    /** Tries inputs for this time. They may be larger, which shows costs that grow faster than the size. */
    Result run(int seed, Duration time) throws Exception {
        List<String> options = List.of(
                "-seed=" + seed, "-max_total_time=" + time.toSeconds(), "-max_len=65536", "-use_value_profile=1");
        return run(List.of(), options, time);
    }

    private Result run(List<String> javaOptions, List<String> options, Duration time) throws Exception {
        writeStartInputs();
        List<String> command = new ArrayList<>(List.of(ServerCommand.java(), "-Xmx512m", "-XX:+UseSerialGC"));
        command.addAll(javaOptions);
        command.add("--limit-modules=" + MODULES);
        command.addAll(List.of(
                "-XX:-OmitStackTraceInFastThrow",
                "-XX:+EnableDynamicAgentLoading",
                "-Djdk.attach.allowAttachSelf=true",
                "-Djava.io.tmpdir=" + Files.createDirectories(folder.resolve("tmp")),
                target.readsLog()
                        ? "-Dlogback.configurationFile=io/jangada/server/logback.xml"
                        : "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-cp",
                joined(ServerCommand.classPath().stream().filter(Fuzzer::isNeeded)),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + JazzerEntry.class.getName(),
                "--target_args=" + target.getClass().getName(),
                "--instrumentation_includes=io.jangada.**",
                // The fuzzer would learn the texts that mark an error as unclear, and errors quote their input.
                "--instrumentation_excludes=" + joined(Stream.of(Rejection.class.getName(), "io.jangada.etcd.**")),
                "--custom_hook_includes=io.jangada.**",
                "--disabled_hooks="
                        + joined(UNUSED_SANITIZERS.stream()
                                .map(name -> "com.code_intelligence.jazzer.sanitizers." + name)),
                "-exact_artifact_path=finding",
                "-timeout=120",
                "-len_control=20",
                "-reload=0"));
        command.addAll(options);
        command.add("inputs");
        try (ChildProcess jazzer = ChildProcess.start(command, folder, Map.of(), folder.resolve("output.txt"))) {
            int exitCode = jazzer.awaitExit(time.plusMinutes(10));
            Path finding = folder.resolve("finding");
            return new Result(exitCode, withoutProgress(jazzer.log()), Files.exists(finding) ? finding : null);
        }
    }

    private void writeStartInputs() throws Exception {
        if (Files.exists(folder)) {
            TreeRemoval.remove(folder);
        }
        Path inputs = Files.createDirectories(folder.resolve("inputs"));
        int number = 0;
        for (byte[] input : target.startInputs()) {
            Files.write(inputs.resolve("start-" + number++), input);
        }
    }

    private static boolean isNeeded(Path entry) {
        return !TEST_LIBRARIES.matcher(String.valueOf(entry.getFileName())).lookingAt();
    }

    private static String joined(Stream<?> parts) {
        return parts.map(Object::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private static String withoutProgress(String output) {
        return output.replaceAll("(?m)^(#\\d+\\s+(NEW|REDUCE|pulse)|INFO:|\".*# Uses:).*\\R", "");
    }
}
