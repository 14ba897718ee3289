package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class UpgradeStepsTest {
    private static final String CHANGELOG = """
            ## 2.0.0
            ### Action needed
            * `old` is
              removed. Call `fresh`.
            ### Features
            * `faster` is new.
            """;

    @Test
    void aStepEditsCodeWithAnyIndentation() {
        UpgradeSteps steps = new UpgradeSteps("""
                # A comment.
                * `old` is removed.
                - node
                - .old()
                + node.fresh($1)
                - absent()
                """, CHANGELOG);
        assertThat(steps.apply("a = node\n        .old();")).isEqualTo("a = node.fresh($1);");
        assertThat(steps.unused()).containsExactly("absent()");
    }

    @Test
    void aStepNeedsItsItemUnderActionNeeded() {
        assertThatThrownBy(() -> new UpgradeSteps("* `faster` is new.\n- slow\n+ faster\n", CHANGELOG))
                .hasMessageContaining("Action needed in CHANGELOG.md");
        assertThatThrownBy(() -> new UpgradeSteps("- old\n+ fresh\n", CHANGELOG))
                .hasMessageContaining("lines outside a step");
    }
}
