package io.jangada.bench.group;

import io.jangada.bench.measure.FreePorts;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.measure.Members;
import io.jangada.bench.measure.RequestPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A {@link Cluster} whose clients run in this process. */
public final class LibraryMembers implements Members {
    private final Cluster cluster;
    private final List<Integer> ports;

    public LibraryMembers(Library library, Path folder, Duration roundTrip) throws IOException {
        cluster = Cluster.start(library.command(Library.DEFAULT_HEAP_MEBIBYTES), COUNT, folder, roundTrip);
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
    public String settings() throws IOException {
        return cluster.settings();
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
    public void close() throws IOException {
        cluster.nodes().forEach(MeasuredProcess::kill);
        cluster.close();
    }
}
