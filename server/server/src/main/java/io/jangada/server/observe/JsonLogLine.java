package io.jangada.server.observe;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.LayoutBase;
import com.google.gson.JsonObject;
import io.jangada.api.internal.SafeText;
import io.jangada.server.measure.SlowRequest;
import java.io.StringWriter;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats a log event as one line of JSON. The fields that etcd has too have etcd's names. */
final class JsonLogLine extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
            .withZone(ZoneId.systemDefault());

    @Override
    public String doLayout(ILoggingEvent event) {
        JsonObject line = new JsonObject();
        line.addProperty("level", event.getLevel().toString().toLowerCase(Locale.ROOT));
        line.addProperty("ts", TIME.format(event.getInstant()));
        line.addProperty("logger", event.getLoggerName());
        line.addProperty("msg", SafeText.escape(event.getFormattedMessage(), SafeMessage.MAX_CHARS));
        Object[] arguments = event.getArgumentArray();
        if (arguments != null && arguments.length == 1 && arguments[0] instanceof SlowRequest request) {
            addFields(line, request);
        }
        if (event.getThrowableProxy() instanceof ThrowableProxy failure) {
            StringWriter trace = new StringWriter();
            failure.getThrowable().printStackTrace(new SafeLines(trace));
            line.addProperty("error", SafeText.escape(failure.getThrowable(), SafeMessage.MAX_CHARS));
            line.addProperty("stacktrace", trace.toString());
        }
        return line + "\n";
    }

    private static void addFields(JsonObject line, SlowRequest request) {
        line.addProperty("call", request.call());
        line.addProperty("took_ms", request.tookMillis());
        line.addProperty("stage", request.stage().label());
        line.addProperty("stage_ms", request.stageMillis());
        line.addProperty("key", request.key());
        line.addProperty("range_end", request.rangeEnd());
        line.addProperty("user", request.user());
        line.addProperty("address", request.address());
        line.addProperty("request_bytes", request.requestBytes());
        line.addProperty("response_bytes", request.responseBytes());
        line.addProperty("outcome", request.outcome());
    }
}
