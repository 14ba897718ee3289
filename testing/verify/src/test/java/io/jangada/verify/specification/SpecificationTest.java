package io.jangada.verify.specification;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the TLA+ specification with TLC, and the pages that describe it. */
final class SpecificationTest {
    private static final Path PAGE = Tlc.SPECIFICATION.resolveSibling("specification.md");
    private static final Pattern LINK_TO_A_DEFINITION = Pattern.compile("\\[(\\w+)]\\(([^)#]+\\.tla)#L(\\d+)\\)");
    private static final Pattern DISTINCT_STATES = Pattern.compile("(?m)^\\d+ states generated, (\\d+) distinct");

    static List<String> models() {
        return SourceTree.files(".cfg").stream()
                .filter(file -> file.startsWith(Tlc.SPECIFICATION))
                .map(file -> String.valueOf(file.getFileName()).replace(".cfg", ""))
                .sorted()
                .toList();
    }

    /** The number of states also shows that no change has disabled a part of the model unnoticed. */
    @Tag("long")
    @ParameterizedTest
    @MethodSource("models")
    void theInvariantsHoldInAllStates(String model, @TempDir Path folder) throws Exception {
        String output = new Tlc(folder).check(model);

        assertThat(output).contains("Model checking completed. No error has been found.");
        long states = Long.parseLong(DISTINCT_STATES
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
        assertThat(rowWith("(tla/" + model + ".cfg)")).endsWith(String.format(Locale.ROOT, "| %,d |", states));
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void aWeakenedRuleViolatesAnInvariant(WeakenedRule rule, @TempDir Path folder) throws Exception {
        Tlc tlc = new Tlc(folder);
        tlc.weaken(rule);

        assertThat(tlc.check(rule.model())).contains("Invariant " + rule.invariant() + " is violated");
    }

    @Test
    @Tag("process")
    void eachWeakenedRuleAppliesAndIsOnThePage() {
        for (WeakenedRule rule : WeakenedRule.values()) {
            assertThat(rule.weakenedText()).isNotEqualTo(SourceTree.read(Tlc.SPECIFICATION.resolve(rule.file())));
            assertThat(models()).contains(rule.model());
            assertThat(rowWith("`" + rule + "`")).contains(rule.invariant());
        }
    }

    @Test
    void linksLeadToTheirDefinitions() {
        List<String> modules = new ArrayList<>();
        for (Path page : SourceTree.files(".md")) {
            for (MatchResult link : LINK_TO_A_DEFINITION
                    .matcher(SourceTree.read(page))
                    .results()
                    .toList()) {
                Path module = page.resolveSibling(link.group(2));
                assertThat(Integer.parseInt(link.group(3)))
                        .as("the line in %s of %s", link.group(), page)
                        .isEqualTo(lineOf(link.group(1), module));
                modules.add(String.valueOf(module.getFileName()));
            }
        }
        assertThat(modules).contains("Replication.tla", "Damage.tla", "Witness.tla", "Lease.tla");
    }

    /** Returns the number of the line that defines this name; 0 if there is none. */
    private static int lineOf(String name, Path module) {
        List<String> defined = SourceTree.read(module)
                .lines()
                .map(line -> line.replaceFirst("(\\(.*?\\))? ==.*", ""))
                .toList();
        return defined.indexOf(name) + 1;
    }

    private static String rowWith(String text) {
        return SourceTree.read(PAGE)
                .lines()
                .filter(line -> line.startsWith("| ") && line.contains(text))
                .findFirst()
                .orElse("no row with " + text);
    }
}
