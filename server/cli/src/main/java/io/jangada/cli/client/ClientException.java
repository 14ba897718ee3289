package io.jangada.cli.client;

import java.util.List;

/** A failed call. The message is for the user: it says what failed, why, and what to do. */
public final class ClientException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The kind of failure, which decides the exit code. */
    public enum Kind {
        /** The cluster rejected the request, or its outcome is unknown. */
        FAILED,
        /** No server can be reached. The request was not sent. */
        UNREACHABLE
    }

    private final Kind kind;
    private final String problem;

    public ClientException(Kind kind, String message) {
        this(kind, message, "");
    }

    private ClientException(Kind kind, String problem, String remedy) {
        super(problem + remedy);
        this.kind = kind;
        this.problem = problem;
    }

    /**
     * Returns the failure of a call for which no endpoint can be reached.
     *
     * @param endpoints each with its reason in parentheses, unless no program listens there
     */
    public static ClientException unreachable(List<String> endpoints) {
        String remedy = endpoints.stream().allMatch(endpoint -> endpoint.endsWith(")"))
                ? "Check the addresses in --endpoints."
                : "Start the server, or name running servers with --endpoints. 'jangada dev' starts a local cluster.";
        return new ClientException(
                Kind.UNREACHABLE, "Cannot reach a server at " + String.join(", ", endpoints), ". " + remedy);
    }

    /** Returns the message without the advice about {@code --endpoints}. */
    public String problem() {
        return problem;
    }

    public Kind kind() {
        return kind;
    }
}
