package io.jangada.objects;

import io.jangada.objects.outcome.CommandEffect;
import io.jangada.objects.outcome.UserCall;

/** The request that stores rows from JSON. This release rejects it. */
final class RowImport {
    private RowImport() {}

    static boolean isImport(byte[] request) {
        return request.length > 2 && request[2] == '+';
    }

    static <S> CommandEffect run(ObjectModel<S> model, byte[] request, UserCall call) {
        return CommandEffect.rejected("This release cannot import rows");
    }
}
