package io.jangada.pool;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import javax.inject.Inject;
import org.apache.maven.execution.BuildFailure;
import org.apache.maven.execution.MavenSession;
import org.apache.maven.lifecycle.LifecycleExecutor;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.BuildPluginManager;
import org.apache.maven.plugin.MojoExecution;
import org.apache.maven.plugin.MojoFailureException;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.plugins.annotations.ResolutionScope;
import org.apache.maven.project.MavenProject;

/**
 * Runs Surefire for all modules of a build side by side, when the last of them has compiled its tests.
 *
 * <p>Maven starts a module only after the tests of its dependencies have passed. So one failure would hide the results
 * of all later modules, and the cores would be idle while a module waits for timeouts.
 */
@Mojo(name = "test", requiresDependencyResolution = ResolutionScope.TEST, threadSafe = true)
public final class TestPool extends AbstractMojo {
    private static final String PLUGIN = "io.jangada:jangada-test-pool";
    private static final String SUREFIRE = "org.apache.maven.plugins:maven-surefire-plugin:test";

    private final MavenSession session;
    private final LifecycleExecutor lifecycle;
    private final BuildPluginManager plugins;

    @Parameter(defaultValue = "${project}", readonly = true)
    private MavenProject project;

    @Inject
    public TestPool(MavenSession session, LifecycleExecutor lifecycle, BuildPluginManager plugins) {
        this.session = session;
        this.lifecycle = lifecycle;
        this.plugins = plugins;
    }

    @Override
    public void execute() throws MojoFailureException {
        List<MavenProject> modules = session.getProjects().stream()
                .filter(module -> module.getPlugin(PLUGIN) != null)
                .toList();
        synchronized (TestPool.class) {
            // The copy keeps the class path of the tests, which the later phases replace.
            project.setContextValue(PLUGIN, project.clone());
            if (modules.stream().anyMatch(module -> module.getContextValue(PLUGIN) == null)) {
                getLog().info("The tests start when all modules are compiled.");
                return;
            }
        }
        Queue<String> failed = new ConcurrentLinkedQueue<>();
        // Maven keeps the current module in an inheritable thread-local, which the threads must not share.
        ThreadFactory threads =
                Thread.ofPlatform().inheritInheritableThreadLocals(false).factory();
        // A module runs several classes at once. More modules than cores would starve the tests with real clocks.
        int size = Math.min(
                session.getRequest().getDegreeOfConcurrency(),
                Runtime.getRuntime().availableProcessors());
        try (ExecutorService pool = Executors.newFixedThreadPool(size, threads)) {
            // The longest tests start first: they use many modules, and so are late in Maven's order.
            for (MavenProject module : modules.reversed()) {
                pool.execute(() -> test(module, failed));
            }
        }
        if (!failed.isEmpty()) {
            throw new MojoFailureException("The tests of these modules have failed:\n" + String.join("\n", failed));
        }
    }

    private void test(MavenProject module, Queue<String> failed) {
        long start = System.nanoTime();
        try {
            MavenSession own = session.clone();
            own.setCurrentProject((MavenProject) module.getContextValue(PLUGIN));
            for (MojoExecution surefire :
                    lifecycle.calculateExecutionPlan(own, SUREFIRE).getMojoExecutions()) {
                plugins.executeMojo(own, surefire);
            }
        } catch (Throwable e) {
            failed.add(module.getArtifactId() + ": " + e.getMessage());
            session.getResult().addBuildSummary(new BuildFailure(module, millisSince(start), e));
        }
        getLog().info("The tests of " + module.getArtifactId() + " took " + millisSince(start) / 1000 + " s.");
    }

    private static long millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }
}
