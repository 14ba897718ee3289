package io.jangada.server.observe;

import io.jangada.api.internal.GroupErrors;
import io.jangada.server.cluster.ServerEvents;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a server for a reason that no restart removes. Logs only the first reason, with the commands of the server as
 * its advice. Thread-safe.
 */
public final class FinalStop {
    private static final Logger LOG = LoggerFactory.getLogger(FinalStop.class);

    private final ServerConfig config;
    private final ServerEvents events;
    private final AtomicBoolean reported = new AtomicBoolean();

    /** The final failures of a node. They have one type of exception, so a part of the message identifies them. */
    private enum NodeFailure {
        ERASED("the group knows another incarnation"),
        OTHER_HISTORY("its history differs"),
        RECOVERED_WITHOUT_IT("an operator has recovered the group"),
        SPLIT_BRAIN("because of a split brain");

        private final String text;

        NodeFailure(String text) {
            this.text = text;
        }

        static Optional<NodeFailure> of(Throwable failure) {
            String message = String.valueOf(failure.getMessage());
            return Arrays.stream(values())
                    .filter(known -> failure instanceof IllegalStateException && message.contains(known.text))
                    .findFirst();
        }
    }

    public FinalStop(ServerConfig config, ServerEvents events) {
        this.config = config;
        this.events = events;
    }

    /** Returns whether this failure of a node remains after a restart. */
    static boolean isFinal(Throwable failure) {
        return NodeFailure.of(failure).isPresent();
    }

    boolean isReported() {
        return reported.get();
    }

    /** Stops a server whose node has failed for a {@linkplain #isFinal final} reason. */
    void nodeFailed(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        switch (NodeFailure.of(failure).orElseThrow()) {
            case ERASED -> disowned();
            case OTHER_HISTORY -> leave(message.replaceFirst("\\. To continue with .*", ""), replacement());
            case RECOVERED_WITHOUT_IT -> leave(message.replaceFirst("\\. Move it away.*", ""), addition());
            case SPLIT_BRAIN -> {
                report("stops: " + message);
                events.failed(new StartException(message));
            }
        }
    }

    /** Stops a server that was removed from its cluster. */
    public void removed() {
        report("has been removed from the cluster and stops. To join again, " + addition());
        events.removed();
    }

    /** Stops a server that the other members know with another data folder. */
    public void disowned() {
        leave(
                "the other members reject it, because its data folder is not the one that it had before. The disk was"
                        + " erased or replaced, so votes and entries of this member are lost",
                replacement());
    }

    /** Returns the failure of a start with the commands of the server in place of the library's advice. */
    public StartException withAdvice(StartException failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains(GroupErrors.replaceMember())
                ? new StartException(message.replace(GroupErrors.replaceMember(), replacement())
                                .replaceFirst("\\.$", "")
                        + ". If no other member has the data, restore a backup instead (jangada snapshot restore)")
                : failure;
    }

    private void leave(String reason, String steps) {
        report("stops: " + reason + ". To join again, " + steps);
        events.removed();
    }

    private void report(String text) {
        if (!reported.getAndSet(true)) {
            LOG.error("member {} {}", config.name(), text);
        }
    }

    private String replacement() {
        return steps("replace " + config.name());
    }

    private String addition() {
        return steps("add");
    }

    private String steps(String command) {
        return "move the folder " + config.dataDir().toAbsolutePath() + " away, run 'jangada member " + command + " "
                + config.name() + " --peer-url " + config.advertisePeerUrl()
                + "' with the --endpoints of the other members, and start the server as that command prints";
    }
}
