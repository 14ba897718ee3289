package io.jangada.objects.formatone;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.objects.Replicated;
import io.jangada.objects.formatone.OldEntries.Shelf;
import io.jangada.objects.formatone.OldEntries.Step;
import io.jangada.rig.RealRig;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Starts a member on an old folder that has only a log. */
@Timeout(180)
final class MovingNodeTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    private void writeOldLog(String... steps) throws IOException {
        RaftNode<SessionReply<byte[]>> node = rig.start(rig.node(1, new OldLog().sessions));
        try (Session<byte[]> session =
                Session.open(node, SessionOptions.DEFAULT).join()) {
            session.submit(("1S" + OldEntries.SCHEMA).getBytes(UTF_8)).join();
            Stream.of(steps)
                    .forEach(step -> session.submit(OldEntries.command(step).getBytes(UTF_8))
                            .join());
        }
        rig.stopAll();
    }

    private Replicated<Shelf> start() throws IOException {
        return rig.own(OldEntries.builder()
                .directory(rig.path("n1"))
                .node(node -> rig.connect(node).self(1, rig.address(1)))
                .start());
    }

    @Test
    void theFirstCallsWaitForTheMove() throws IOException {
        writeOldLog("count a", "wrong");

        Replicated<Shelf> member = start();
        CompletableFuture<Integer> boxes = member.read(shelf -> shelf.boxes.containsKey("a") ? 1 : 0);
        member.execute(new Step("count", "b")).join();

        assertThat(boxes.join()).isEqualTo(1);
        rig.stopAll();
        assertThat(start().read(shelf -> shelf.steps + " " + shelf.boxes.keySet())
                        .join())
                .isEqualTo("3 [a, b]");
    }
}
