package io.jangada.spring;

import io.jangada.coordination.Coordination;
import io.jangada.coordination.Election;
import io.jangada.coordination.ElectionListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.SmartLifecycleRoleController;

/** Joins an election for each role, and publishes the leader events of Spring Integration. */
final class LeaderRoles implements SmartLifecycle {
    /** The phase of the leader initiators of Spring Integration: after the endpoints that the events start. */
    private static final int PHASE = Integer.MAX_VALUE - 1_000;

    private final Coordination coordination;
    private final List<String> roles;
    private final ApplicationContext events;
    private final List<Election> elections = new ArrayList<>();
    private final List<SmartLifecycleRoleController> controllers;

    LeaderRoles(Coordination coordination, List<String> roles, ApplicationContext events) {
        this.coordination = coordination;
        this.roles = roles;
        this.events = events;
        this.controllers = events.getBeanProvider(SmartLifecycleRoleController.class).stream()
                .toList();
    }

    private void publish(AbstractLeaderEvent event) {
        try {
            events.publishEvent(event);
        } catch (Throwable e) {
            LoggerFactory.getLogger(Coordination.class).error("A listener of {} has failed", event, e);
            // Spring skips the remaining listeners, but the endpoints must follow the role.
            for (SmartLifecycleRoleController endpoints : controllers) {
                endpoints.onApplicationEvent(event);
            }
        }
    }

    private final class RoleContext implements Context, ElectionListener {
        private final String role;

        /** The first callback can come before the call that returns the election. */
        private final CompletableFuture<Election> election = new CompletableFuture<>();

        RoleContext(String role) {
            this.role = role;
        }

        @Override
        public void elected(long token) {
            publish(new OnGrantedEvent(election.join(), this, role));
        }

        @Override
        public void revoked() {
            publish(new OnRevokedEvent(election.join(), this, role));
        }

        @Override
        public boolean isLeader() {
            return election.join().isLeader();
        }

        @Override
        public void yield() {
            election.join().resign();
        }

        @Override
        public String getRole() {
            return role;
        }
    }

    @Override
    public synchronized void start() {
        for (String role : roles) {
            RoleContext context = new RoleContext(role);
            BuilderSettings.set(
                    CoordinationProperties.PREFIX + ".roles",
                    role,
                    name -> context.election.complete(coordination.elect(name, context)));
            elections.add(context.election.join());
        }
    }

    @Override
    public synchronized void stop() {
        elections.forEach(Election::close);
        elections.clear();
    }

    @Override
    public synchronized boolean isRunning() {
        return !elections.isEmpty();
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
