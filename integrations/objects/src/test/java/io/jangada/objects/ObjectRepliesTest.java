package io.jangada.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ObjectRepliesTest {
    private static final class Cyclic extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new StackOverflowError();
        }
    }

    /** The error would stop each leader that runs the command. */
    @Test
    void anExceptionWhoseMessageFailsIsReportedByItsClass() {
        assertThat(new String(ObjectReplies.failed(new Cyclic()), UTF_8)).endsWith(Cyclic.class.getName());
    }
}
