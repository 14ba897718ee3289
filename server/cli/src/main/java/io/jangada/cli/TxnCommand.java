package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.ClusterClient;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.ResponseOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.server.config.ConfigException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** {@code jangada txn}: runs a transaction that it reads from standard input. */
@Command(
        name = "txn",
        description = {
            "Runs a transaction from standard input. Prints SUCCESS or FAILURE, and the result of each request.",
            "%nThe input has three parts, and each ends with an empty line: the comparisons, the requests if all of"
                    + " them are true, and the requests otherwise.",
            "%nA comparison looks like mod(\"key\") > \"0\". It has value, version, create, mod or lease, and =, !=, <"
                    + " or >. A request is put, get or del with the arguments of that command.%n"
        })
final class TxnCommand extends ClientCommand {
    @Option(
            names = {"-i", "--interactive"},
            description = "Print a prompt before each part.")
    private boolean interactive;

    private int lineNumber;

    /** A command that can also be a request of a transaction. */
    interface Operation {
        RequestOp request();

        void print(ResponseOp response);
    }

    @Override
    public Integer call() throws IOException {
        ClusterClient client = clusterClient();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, TxnSyntax.BYTES));
        List<Compare> comparisons = readPart(in, "compares:", TxnSyntax::comparison);
        List<Operation> success = readPart(in, "success requests (get, put, del):", this::operation);
        List<Operation> failure = readPart(in, "failure requests (get, put, del):", this::operation);
        TxnResponse response = client.txn(TxnRequest.newBuilder()
                .addAllCompare(comparisons)
                .addAllSuccess(success.stream().map(Operation::request).toList())
                .addAllFailure(failure.stream().map(Operation::request).toList())
                .build());
        int code = print(response, List.of(response.getSucceeded() ? "SUCCESS" : "FAILURE"));
        for (int i = 0; !isJson() && i < response.getResponsesCount(); i++) {
            out().println();
            (response.getSucceeded() ? success : failure).get(i).print(response.getResponses(i));
        }
        return code;
    }

    private <T> List<T> readPart(BufferedReader in, String prompt, Function<String, T> parser) throws IOException {
        if (interactive) {
            out().println(prompt);
        }
        List<T> items = new ArrayList<>();
        for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
            try {
                items.add(parser.apply(line));
            } catch (CommandLine.ParameterException | ConfigException | IllegalArgumentException e) {
                throw new ConfigException("Cannot read line " + lineNumber + " of the transaction: " + e.getMessage());
            }
        }
        return items;
    }

    /** An input that ends early may lack requests, so it is rejected. */
    private String readLine(BufferedReader in) throws IOException {
        String line = in.readLine();
        if (line == null) {
            throw new ConfigException("The transaction is incomplete, so nothing was sent. End each of its three parts"
                    + " with an empty line: comparisons, requests on success, requests on failure.");
        }
        lineNumber++;
        return line.strip();
    }

    private Operation operation(String line) {
        List<String> words = TxnSyntax.words(line);
        Operation operation = switch (words.get(0)) {
            case "put" -> new PutCommand();
            case "get" -> new GetCommand();
            case "del" -> new DelCommand();
            default -> throw new IllegalArgumentException("a request starts with put, get or del");
        };
        CommandLine.ParseResult parsed = new CommandLine(operation)
                .setOut(out())
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(ByteString.class, word -> ByteString.copyFrom(word, TxnSyntax.BYTES))
                .parseArgs(words.stream().skip(1).toArray(String[]::new));
        for (OptionSpec option : parsed.matchedOptions()) {
            if (hasOption(option.longestName())) {
                throw new IllegalArgumentException("give " + option.longestName() + " to txn, not to a request");
            }
        }
        // This checks the arguments while the number of the line is known.
        RequestOp _ = operation.request();
        return operation;
    }
}
