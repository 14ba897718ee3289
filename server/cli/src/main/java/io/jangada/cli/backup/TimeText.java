package io.jangada.cli.backup;

import io.jangada.server.config.GoDuration;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a time as people type it. */
final class TimeText {
    private static final String FORMS = "Write it as 2026-03-01T09:30:00Z, '2026-03-01 09:30 Europe/Berlin',"
            + " '09:30 +01:00' for today, or '15m ago'";

    private static final Pattern ABSOLUTE =
            Pattern.compile("(?:(\\d{4}-\\d\\d-\\d\\d)[Tt ] *)?(\\d?\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?) *(\\S*)");

    private static final Pattern UNIT_WORD = Pattern.compile("(?i)(?<=\\d)(sec(ond)?|min(ute)?|hour|day)s?");

    private TimeText() {}

    /** @throws IllegalArgumentException if the text is invalid, ambiguous or in the future; the message says why */
    static Instant parse(String text, Instant now) {
        String plain = text.replaceAll("\\h+", " ").strip();
        String lower = plain.toLowerCase(Locale.ROOT);
        Instant time = lower.equals("now")
                ? now
                : lower.endsWith("ago") ? now.minus(age(plain.substring(0, plain.length() - 3))) : absolute(plain, now);
        if (time.isAfter(now)) {
            throw new IllegalArgumentException("it is in the future: " + time + " is after the clock of this machine, "
                    + now.truncatedTo(ChronoUnit.MILLIS) + ". Check the date and the zone");
        }
        return time;
    }

    private static Duration age(String text) {
        String compact = UNIT_WORD
                .matcher(text.replaceAll("(?<!\\d) | (?!\\d)", ""))
                .replaceAll(word -> word.group().substring(0, 1).toLowerCase(Locale.ROOT));
        return GoDuration.withDays(compact)
                .filter(age -> !age.isNegative())
                .orElseThrow(
                        () -> new IllegalArgumentException("it has no age such as 90s, 15m, 1h30m or 2d. " + FORMS));
    }

    private static Instant absolute(String text, Instant now) {
        Matcher parts = ABSOLUTE.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("it is not a time. " + FORMS);
        }
        ZoneId zone = zone(parts.group(3));
        LocalDateTime local;
        try {
            String clock = parts.group(2).replace(',', '.');
            local = LocalDateTime.of(
                    parts.group(1) == null ? LocalDate.ofInstant(now, zone) : LocalDate.parse(parts.group(1)),
                    LocalTime.parse(clock.indexOf(':') == 1 ? "0" + clock : clock));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("there is no such date or time. " + FORMS, e);
        }
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (offsets.size() != 1) {
            throw new IllegalArgumentException("the clocks of " + zone + " change then, so this time "
                    + (offsets.isEmpty() ? "does not exist" : "exists twice, at the offsets " + offsets)
                    + ". Write an offset instead of the zone");
        }
        return local.toInstant(offsets.get(0));
    }

    /** Abbreviations are refused: CST is used in three parts of the world, and CET also for its summer time. */
    private static ZoneId zone(String text) {
        String upper = text.toUpperCase(Locale.ROOT);
        String problem = text.isEmpty() ? "it has no time zone" : "the zone '" + text + "' is unknown or ambiguous";
        try {
            if (upper.matches("Z|(UTC|GMT)?([+-][\\d:]+)|UTC|GMT")) {
                return ZoneId.of(upper);
            } else if (text.contains("/")) {
                return ZoneId.of(text);
            }
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(problem + ". " + FORMS, e);
        }
        throw new IllegalArgumentException(
                problem + ". Add UTC, an offset such as +01:00, or a name such as Europe/Berlin");
    }
}
