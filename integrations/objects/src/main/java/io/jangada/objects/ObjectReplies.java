package io.jangada.objects;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.remote.NoResultException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts exceptions to replies, and replies to the results and exceptions of futures. */
final class ObjectReplies {
    private static final int MAX_MESSAGE_CHARS = 4_000;
    private static final Pattern LIBRARY = Pattern.compile("(java|jdk|kotlin)\\..*");

    private ObjectReplies() {}

    /** Returns the reply for an exception, with its superclasses after its location. */
    static byte[] failed(Throwable why) {
        StringBuilder parents = new StringBuilder();
        for (Class<?> type = why.getClass().getSuperclass();
                type != null && type != Object.class;
                type = type.getSuperclass()) {
            parents.append(CommandFailedException.PARENT).append(type.getName());
        }
        String message =
                Objects.requireNonNullElse(messageOf(why), why.getClass().getName());
        String location = Stream.of(why.getStackTrace())
                .filter(frame -> !LIBRARY.matcher(frame.getClassName()).matches())
                .findFirst()
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                .orElse("an unknown line");
        return RequestCodec.Reply.FAILED.withText(why.getClass().getName() + "\n" + location + parents + "\n"
                + message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS)));
    }

    /** The message is user code too, and its failure must not stop the leader. */
    private static @Nullable String messageOf(Throwable why) {
        try {
            return why.getMessage();
        } catch (Throwable e) {
            return null;
        }
    }

    static RuntimeException exceptionOf(byte[] reply) {
        return switch (RequestCodec.Reply.of(reply)) {
            case FAILED -> {
                String[] lines = RequestCodec.textOf(reply).split("\n", 3);
                yield new CommandFailedException(lines[0], lines[2], lines[1]);
            }
            case REJECTED -> new CommandRejectedException(RequestCodec.textOf(reply), null);
            case KEY_REUSED -> new KeyReusedException(RequestCodec.textOf(reply));
            case NO_RESULT -> new ResultLostException(RequestCodec.textOf(reply));
            case OVERLOADED -> new OverloadedException(RequestCodec.textOf(reply));
            case UNKNOWN -> new OutcomeUnknownException(RequestCodec.textOf(reply));
            case RESULT, INVALID ->
                new OutcomeUnknownException(
                        "The reply is not from a replicated object in format 1. Check the addresses");
        };
    }

    /** Returns a future that completes on the executor. Unlike {@code thenApplyAsync}, it wraps no exception. */
    static <T extends @Nullable Object, R extends @Nullable Object> CompletableFuture<R> passOn(
            CompletableFuture<T> source, Function<T, R> decoder, Executor callbacks) {
        CompletableFuture<R> result = new CompletableFuture<>();
        source.whenComplete((value, failure) -> callbacks.execute(() -> {
            try {
                if (failure == null) {
                    result.complete(decoder.apply(value));
                } else {
                    Throwable why = causeOf(failure);
                    result.completeExceptionally(
                            why instanceof NoResultException ? new ResultLostException(why.getMessage()) : why);
                }
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        }));
        return result;
    }

    static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
