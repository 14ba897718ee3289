package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.Observation;
import io.jangada.api.StateComparison;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.SessionListener;
import io.jangada.core.model.NodeId;
import io.jangada.seeds.Seeds;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionStateMachine;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates groups in which the state machine of one member uses random numbers. */
class PlantedDivergenceTest {
    private interface IndexMachine extends StateMachine<Long> {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theComparisonNamesTheMemberThatIsNotDeterministic(boolean inSessions) {
        int decided = 0;
        for (long seed = 1; seed <= Long.getLong("sim.count", Seeds.count(40)); seed++) {
            SimWorld world = SimWorld.of(seed, FaultPlan.of(seed), false);
            List<NodeId> members = world.roster().initial().voters();
            NodeId planted = members.get((int) (seed % members.size()));
            if (SimStateMachine.isCompared(world.chance()) && members.size() > 1) {
                for (StateComparison alarm : alarms(seed, planted, inSessions)) {
                    assertThat(alarm.suspects()).as("seed %d", seed).contains(planted);
                    assertThat(alarm.suspects().size() == 1)
                            .as("seed %d: %s", seed, alarm)
                            .isEqualTo(alarm.decided());
                    decided += alarm.decided() ? 1 : 0;
                }
            }
        }
        System.out.println("alarms that name only the planted member: " + decided);
        if (Seeds.isSample()) {
            return;
        }
        assertThat(decided).isGreaterThan(2);
    }

    private static List<StateComparison> alarms(long seed, NodeId planted, boolean inSessions) {
        List<StateComparison> alarms = new ArrayList<>();
        SimReport report = Simulation.run(seed, machine -> {
            NodeId self = machine.config().self();
            // In some seeds, the digest of the table of a right member is lost.
            boolean hasTable = inSessions && (self.equals(planted) || seed % 5 != 0 || self.value() != 1);
            SimProcess process =
                    LocalNodeProcess.start(machine.withStateMachine(withDice(machine, self.equals(planted), hasTable)));
            Observation _ = process.node().observe(StateComparison.class, alarms::add);
            return process;
        });
        assertThat(report.ok()).as("seed %d: %s", seed, report.violation()).isEqualTo(alarms.isEmpty());
        return alarms;
    }

    /** The node must not see this command, because its own state machine may have no sessions. */
    private static void openSession(SessionStateMachine<String> sessions) {
        SessionListener node = SessionListener.Current.get();
        SessionListener.Current.clear();
        sessions.apply(sessions.sessionCount() + 1, 1, SessionCommand.open(0));
        SessionListener.Current.set(node);
    }

    /** Returns a state machine that, if it is wrong, adds a session or a byte to its state for some commands. */
    private static StateMachine<Long> withDice(Machine machine, boolean isWrong, boolean hasTable) {
        var sessions = new SessionStateMachine<String>((index, term, command) -> "", ResultCodec.TEXT);
        Random dice = new Random(machine.seed());
        ByteArrayOutputStream extra = new ByteArrayOutputStream();
        return (IndexMachine) Proxy.newProxyInstance(
                IndexMachine.class.getClassLoader(), new Class<?>[] {IndexMachine.class}, (self, method, arguments) -> {
                    if (method.getName().equals("stateForDigest")) {
                        if (hasTable) {
                            assertThat(sessions.stateForDigest()).isEmpty();
                        }
                        ByteArrayOutputStream state = new ByteArrayOutputStream();
                        machine.stateMachine().stateForDigest().orElseThrow().writeTo(state);
                        extra.writeTo(state);
                        return Optional.of(StateSnapshot.of(state.toByteArray()));
                    } else if (method.getName().equals("apply") && isWrong && dice.nextInt(20) == 0) {
                        if (hasTable) {
                            openSession(sessions);
                        } else {
                            extra.write(1);
                        }
                    }
                    try {
                        return method.invoke(machine.stateMachine(), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }
}
