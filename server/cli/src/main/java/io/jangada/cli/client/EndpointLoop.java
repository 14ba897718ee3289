package io.jangada.cli.client;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.kv.model.KvError;
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.net.MembershipErrors;
import io.jangada.server.net.ServerError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Sends a call to the endpoints of a command. Decides whether a retry is safe, and words the error. Not thread-safe.
 */
public final class EndpointLoop {
    /** These rejections precede any effect, so each request can go to the next endpoint. */
    private static final Set<String> WRONG_SERVER = Set.of(
            ServerError.REBUILDING.text(),
            ServerError.BEHIND_FULL_DISK.text(),
            ServerError.NOT_FOR_LEARNERS.text(),
            ServerError.NOT_LEADER.text());

    /** These rejections precede any effect too. The token has expired or ended, or authentication has been enabled. */
    private static final List<String> NEEDS_LOGIN =
            List.of(ServerError.INVALID_TOKEN.text(), KvError.OLD_CREDENTIALS.text(), KvError.USER_EMPTY.text());

    private final List<ServerEndpoint> endpoints;
    private int current;

    /**
     * The rule for a call that may have taken effect. All other calls go to the next endpoint.
     *
     * @param after the codes after which the call is repeated, because a second execution does no harm
     * @param advice ends the message if the outcome is unknown, or if a repeatable call has failed at all endpoints
     */
    public record Retry(Set<Code> after, String advice) {
        public static final Retry IF_UNAVAILABLE = new Retry(Set.of(Code.UNAVAILABLE), "");

        public static Retry never(String adviceIfUnknown) {
            return new Retry(Set.of(), adviceIfUnknown);
        }
    }

    /** The answer or the problem of each endpoint, by its address. */
    public record Outcomes<T>(Map<String, T> answers, Map<String, String> problems) {}

    public EndpointLoop(List<ServerEndpoint> endpoints) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("the list of endpoints is empty");
        }
        this.endpoints = List.copyOf(endpoints);
    }

    /**
     * Returns the first answer. Starts with the endpoint that has answered the previous call.
     *
     * @throws ClientException if there is none
     */
    public <T> T first(Retry retry, Function<ServerEndpoint, T> call) {
        return first(retry, call, () -> false);
    }

    /** As {@link #first(Retry, Function)}, but asks {@code again} whether to continue after all have failed. */
    <T> T first(Retry retry, Function<ServerEndpoint, T> call, BooleanSupplier again) {
        List<String> problems = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        do {
            problems.clear();
            unreachable.clear();
            for (int tried = 0; tried < endpoints.size(); tried++) {
                ServerEndpoint endpoint = endpoints.get(current);
                try {
                    return loggedIn(endpoint, call);
                } catch (StatusRuntimeException e) {
                    String problem = describe(endpoint, e);
                    if (CallProblem.neverSent(e)) {
                        unreachable.add(CallProblem.unreachable(endpoint, e));
                    } else if (!isFromWrongServer(e) && !retry.after.contains(codeOf(e))) {
                        throw failed(problem + (isUnknown(e) ? retry.advice : ""));
                    }
                    problems.add(endpoints.size() == 1 ? problem : endpoint + ": " + problem);
                    current = (current + 1) % endpoints.size();
                }
            }
        } while (again.getAsBoolean());
        requireReached(unreachable);
        throw failed((endpoints.size() == 1 ? "" : "No endpoint can execute the request: ")
                + String.join("; ", problems)
                + (retry.after.isEmpty() ? "" : retry.advice));
    }

    /**
     * Calls all endpoints, one after the other.
     *
     * @throws ClientException if none can be reached
     */
    public <T> Outcomes<T> each(String adviceIfUnknown, Function<ServerEndpoint, T> call) {
        Outcomes<T> outcomes = new Outcomes<>(new LinkedHashMap<>(), new LinkedHashMap<>());
        List<String> unreachable = new ArrayList<>();
        for (ServerEndpoint endpoint : endpoints) {
            try {
                outcomes.answers.put(endpoint.toString(), loggedIn(endpoint, call));
            } catch (StatusRuntimeException e) {
                if (CallProblem.neverSent(e)) {
                    unreachable.add(CallProblem.unreachable(endpoint, e));
                }
                outcomes.problems.put(
                        endpoint.toString(), describe(endpoint, e) + (isUnknown(e) ? adviceIfUnknown : ""));
            }
        }
        requireReached(unreachable);
        return outcomes;
    }

    /** Repeats the call once after a new login, because a command can run for longer than its token is valid. */
    private static <T> T loggedIn(ServerEndpoint endpoint, Function<ServerEndpoint, T> call) {
        try {
            return call.apply(endpoint);
        } catch (StatusRuntimeException e) {
            if (needsLogin(String.valueOf(e.getStatus().getDescription())) && endpoint.discardToken()) {
                return call.apply(endpoint);
            }
            throw e;
        }
    }

    /** Returns whether a new login can remove the cause of an error. The reason of a cancelled watch has a prefix. */
    static boolean needsLogin(String error) {
        return NEEDS_LOGIN.stream().anyMatch(error::endsWith);
    }

    private void requireReached(List<String> unreachable) {
        if (unreachable.size() == endpoints.size()) {
            throw ClientException.unreachable(unreachable);
        }
    }

    /** Returns why a call has failed. */
    public static String describe(ServerEndpoint endpoint, StatusRuntimeException failure) {
        if (CallProblem.neverSent(failure)) {
            return CallProblem.unreachable(failure);
        }
        String text = CallProblem.message(endpoint, failure);
        if (codeOf(failure) == Code.DEADLINE_EXCEEDED) {
            text = endpoint + " did not answer in time (--timeout)";
        } else if (codeOf(failure) == Code.UNIMPLEMENTED && text.contains("jangada.admin")) {
            text = endpoint + " does not know this request: it is not a Jangada server, or an older version";
        }
        return text + " (" + codeOf(failure) + ")";
    }

    private static boolean isUnknown(StatusRuntimeException failure) {
        String text = String.valueOf(failure.getStatus().getDescription());
        return (codeOf(failure) == Code.UNAVAILABLE || codeOf(failure) == Code.DEADLINE_EXCEEDED)
                && !CallProblem.neverSent(failure)
                && !isFromWrongServer(failure)
                && !text.equals(ServerError.NO_LEADER.text())
                && Arrays.stream(ChangeRefusal.values())
                        .noneMatch(refusal ->
                                text.equals(MembershipErrors.explained(refusal).getDescription()));
    }

    private static boolean isFromWrongServer(StatusRuntimeException failure) {
        return WRONG_SERVER.contains(String.valueOf(failure.getStatus().getDescription()));
    }

    private static Code codeOf(StatusRuntimeException failure) {
        return failure.getStatus().getCode();
    }

    private static ClientException failed(String message) {
        return new ClientException(ClientException.Kind.FAILED, message);
    }
}
