package io.jangada.verify.stored;

import io.jangada.coordination.ClaimInfo;
import io.jangada.coordination.Coordination;
import io.jangada.coordination.SharedCounter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A coordination with counters and a map. If it is killed, its instance has a lock, permits and an ephemeral entry. */
final class CoordinationProgram implements Program {
    private final Fixture fixture;
    private final Coordination coordination;

    CoordinationProgram(Fixture fixture) throws IOException {
        this.fixture = fixture;
        coordination = Coordination.builder()
                .directory(fixture.data())
                .node(fixture::alone)
                .instanceName("writer")
                .timeToLive(Duration.ofMinutes(10))
                .requestTimeout(Fixture.LIMIT)
                .start();
    }

    @Override
    public void writeStart() {
        add("first");
        coordination.counter("first").addAndGet(17);
        if (fixture.has("restored")) {
            long _ = coordination.counter("ids").ids(10).getAsLong();
        }
        coordination.map("map").until(Instant.parse("2200-01-01T00:00:00Z")).put("expiring", "late");
        fixture.snapshot(coordination.node().orElseThrow());
    }

    @Override
    public void writeTail() throws InterruptedException {
        if (fixture.has("killed") && fixture.has("restored")) {
            coordination.endWait();
            coordination.lock("claim after the wait").lock();
        } else if (fixture.has("killed")) {
            coordination.map("map").owned().put("ephemeral", "owned");
            coordination.lock("claim in snapshot").lock();
            fixture.snapshot(coordination.node().orElseThrow());
            coordination.semaphore("claim in log", 3).acquire(2);
        }
        coordination.counter("tail").addAndGet(-5);
        add("removed");
        coordination.map("map").remove("removed");
        add("last");
    }

    @Override
    public void add(String text) {
        coordination.map("map").put(text, "value of " + text);
    }

    @Override
    public List<String> content() {
        List<String> content = new ArrayList<>();
        coordination.map("map").entries().forEach((key, value) -> content.add(key + "=" + value));
        for (String counter : List.of("first", "tail")) {
            content.add(
                    "counter " + counter + "=" + coordination.counter(counter).get());
        }
        if (fixture.has("restored")) {
            SharedCounter ids = coordination.counter("ids");
            content.add("ids start at " + (ids.ids(1).getAsLong() - ids.get()));
            content.add("waits " + coordination.sinceRestore().isPresent());
        }
        for (ClaimInfo claim : coordination.claims("")) {
            content.add(List.of(claim.resource(), claim.instance(), claim.thread(), claim.permits(), claim.token())
                    .toString());
        }
        return content;
    }

    @Override
    public void backUp(Path file) throws IOException {
        Fixture.export(coordination.node().orElseThrow(), file);
    }

    @Override
    public void close() {
        coordination.close();
    }
}
