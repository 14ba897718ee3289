package io.jangada.spring;

import io.jangada.coordination.Coordination;
import io.jangada.coordination.Election;
import io.jangada.coordination.ElectionListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/** Joins an election for each role, and publishes the leader events of Spring Integration. */
final class LeaderRoles implements SmartLifecycle {
    /** The phase of the leader initiators of Spring Integration: after the endpoints that the events start. */
    private static final int PHASE = Integer.MAX_VALUE - 1_000;

    private final Coordination coordination;
    private final List<String> roles;
    private final ApplicationEventPublisher events;
    private final List<Election> elections = new ArrayList<>();

    LeaderRoles(Coordination coordination, List<String> roles, ApplicationEventPublisher events) {
        this.coordination = coordination;
        this.roles = roles;
        this.events = events;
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
            events.publishEvent(new OnGrantedEvent(election.join(), this, role));
        }

        @Override
        public void revoked() {
            events.publishEvent(new OnRevokedEvent(election.join(), this, role));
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
