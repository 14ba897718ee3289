package io.jangada.bench.group;

import io.jangada.bench.measure.FreePorts;
import io.jangada.bench.measure.Members;
import io.jangada.bench.measure.RequestPort;
import io.jangada.bench.run.Contender;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A {@link Cluster} whose clients run in this process. */
public final class LibraryMembers implements Members {
    private final Cluster cluster;
    private final List<Integer> ports;

    public LibraryMembers(Contender system, Path folder, Duration roundTrip) throws IOException {
        cluster = Cluster.start(Cluster.rawNode(system), COUNT, folder, roundTrip);
        try {
            ports = FreePorts.take(COUNT);
            for (int member = 0; member < COUNT; member++) {
                serve(member);
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private void serve(int member) throws IOException {
        cluster.nodes().get(member).ask("serve " + ports.get(member));
    }

    @Override
    public int leader() throws IOException {
        return cluster.nodes().indexOf(cluster.leader());
    }

    @Override
    public boolean call(int member, Members.Request request, Duration timeout) {
        return RequestPort.call(ports, member, request, timeout);
    }

    @Override
    public ProcessHandle process(int member) {
        return cluster.nodes().get(member).handle();
    }

    @Override
    public void stop(int member) throws IOException {
        cluster.nodes().get(member).close();
    }

    @Override
    public void restart(int member) throws IOException {
        cluster.nodes().get(member).restart();
        serve(member);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
