package io.jangada;

import static io.jangada.rig.Outcomes.propose;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.BadCommandsTest.Fragile;
import io.jangada.api.RaftNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Timeout(120)
@Isolated("Each node that starts in this JVM reads the property")
class SkipPropertyTest {
    @RegisterExtension
    final Nodes nodes = new Nodes();

    @Test
    void theSystemPropertyInTheErrorSkipsTheCommand() throws Exception {
        RaftNode<String> failed = nodes.restart(new Fragile());
        BadCommandsTest.failAt(failed, "!");

        System.setProperty("jangada.skipEntries", BadCommandsTest.settingOf(failed));
        try {
            assertThat(propose(nodes.restart(new Fragile()), "a")).isEqualTo("a");
        } finally {
            System.clearProperty("jangada.skipEntries");
        }
    }
}
