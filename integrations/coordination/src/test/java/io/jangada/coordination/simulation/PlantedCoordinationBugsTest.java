package io.jangada.coordination.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.coordination.client.Claim;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compiles a source file with a bug, and requires that the simulation finds it. */
@Tag("release")
final class PlantedCoordinationBugsTest {
    private static final Path SOURCES = Path.of("src/main/java/io/jangada/coordination");
    private static final int SEEDS = 300;

    /** Saves the search for the bugs that few seeds find. */
    private static final Map<Bug, Integer> FIRST_SEEDS =
            Map.of(Bug.A_CLOCK_STEP_COUNTS_IN_FULL, 7, Bug.ONLY_THE_FIRST_RELEASE_IS_REPEATED, 14);

    enum Bug {
        VALID_FROM_THE_ANSWER(
                "client/LeaseKeeper", "lease.extendTo(sentNanos +", "lease.extendTo(loop.nanoTime() +", "holder"),
        NO_MARGIN_FOR_CLOCKS("client/ClientTimes", "timeToLive.toNanos() / 10 * 8", "timeToLive.toNanos()", "holder"),
        VALID_DURING_A_PAUSE("client/Claim", "held.isValid()", "!lost.isDone()", "two valid holders"),
        A_CLOCK_STEP_COUNTS_IN_FULL(
                "state/Countdown", "Math.min(stepMillis, totalMillis / STEPS)", "stepMillis", "holder"),
        NO_EXPIRY(
                "state/Countdown",
                "return restMillis <= 0;",
                "restMillis = totalMillis; return false;",
                "waiter is not served"),
        // A grant during the restore also takes its token from the replaced state, so the members can diverge.
        NO_WAIT_AFTER_A_RESTORE(
                "state/CoordinationState",
                "afterRestore = new Countdown(longest);",
                "claims.resume();",
                "holder|token has not grown|differ at index"),
        A_RESTORE_FORGETS_REPLACED_LEASES("client/NewGroupWait", "state.replacedLeaseMillis()", "0", "holder"),
        NO_WAIT_IN_A_NEW_GROUP(
                "client/LeaseKeeper", "admit(lease, waitMillis);", "admit(lease, 0);", "holder|token has not grown"),
        A_ROLLBACK_LOWERS_IDS(
                "state/EpochCounters", "|| replaced.containsKey(PROTECTED + name)", "", "id has not grown"),
        NO_GRACE_PERIOD("client/GroupClient", "claims.inUse(closing).findAny().isEmpty()", "true", "no grace period"),
        A_CLOSE_RELEASES_UNDER_A_HOLDER(
                "client/GroupClient", "claim -> claim.isInUse(closing)", "claim -> false", "holder was not told"),
        ONLY_THE_FIRST_RELEASE_IS_REPEATED("client/RepeatedWrites", "sending = false;", "", "not repeated"),
        TOKENS_ONLY_COUNT(
                "state/CoordinationState", "logTimeMillis.getAsLong() * TOKENS_PER_MILLI", "0", "token has not grown"),
        A_RELEASE_PASSES_ITS_ACQUISITION(
                "client/ClaimKeeper",
                "claim.command == null) { sendRelease(claim, lease);",
                "true) { calls.untilAnswered(new GroupRequest.Release(lease.owner, claim.id)); remove(claim, null);",
                "waiter is not served|claim has no thread"),
        A_TIMEOUT_FORGETS_THE_CLAIM(
                "client/ClaimKeeper",
                "} else if (claim.released) { sendRelease(claim, in);",
                "} else if (claim.released) { remove(claim, null);",
                "waiter is not served|claim has no thread"),
        A_RETRY_OUTSIDE_ITS_SESSION(
                "client/MemberLink",
                "sessions.submit(command.encode(), timeout, clock.nanoTime())",
                "sessions.submit(command.encode(), Duration.ofMillis(500), clock.nanoTime())"
                        + ".exceptionallyCompose(failure -> sessions.submit(command.encode()))",
                "not linearizable: VIOLATION");

        private final String file;
        private final String right;
        private final String wrong;
        private final String finding;

        Bug(String file, String right, String wrong, String finding) {
            this.file = file + ".java";
            this.right = right;
            this.wrong = wrong;
            this.finding = finding;
        }
    }

    @ParameterizedTest
    @EnumSource
    void theSimulationFinds(Bug bug, @TempDir Path folder) throws Exception {
        Matcher right = Pattern.compile(
                        Stream.of(bug.right.split(" ")).map(Pattern::quote).collect(Collectors.joining("\\s*")))
                .matcher(Files.readString(SOURCES.resolve(bug.file)));
        assertThat(right.results())
                .as("places of %s in %s", bug.right, bug.file)
                .hasSize(1);
        Path source = Files.writeString(
                folder.resolve(Path.of(bug.file).getFileName()),
                right.replaceFirst(Matcher.quoteReplacement(bug.wrong)));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", folder.toString(), source.toString()))
                .isZero();

        try (URLClassLoader loader = withClassesOf(folder)) {
            var violations = loader.loadClass(ChaosRun.class.getName()).getMethod("violations", long.class);
            List<?> found = List.of();
            for (long seed = FIRST_SEEDS.getOrDefault(bug, 1); seed <= SEEDS && found.isEmpty(); seed++) {
                try {
                    found = (List<?>) violations.invoke(null, seed);
                } catch (InvocationTargetException e) {
                    found = List.of(String.valueOf(e.getCause()));
                }
            }
            assertThat(found.toString()).containsPattern(bug.finding);
        }
    }

    /** Returns a loader with its own classes of this module, among which those in the folder come first. */
    private static URLClassLoader withClassesOf(Path folder) throws IOException {
        URL[] path = {
            folder.toUri().toURL(),
            Claim.class.getProtectionDomain().getCodeSource().getLocation(),
            ChaosRun.class.getProtectionDomain().getCodeSource().getLocation()
        };
        return new URLClassLoader(path, new ClassLoader(ChaosRun.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("io.jangada.coordination.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        });
    }
}
