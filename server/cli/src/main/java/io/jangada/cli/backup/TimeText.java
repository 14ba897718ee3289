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
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a time as people type it. */
final class TimeText {
    private static final String FORMS = "Write it as 2026-03-01T09:30:00Z, '2026-03-01 09:30 Europe/Berlin',"
            + " 'yesterday 09:30 +01:00', '15m ago', or as 'date -R' prints it";

    private static final String CLOCK = "(?<clock>\\d?\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?)(?: ?(?<half>[ap]m)\\b)?";
    private static final Pattern ABSOLUTE = Pattern.compile(
            "(?i)(?:(?<day>\\d{4}-\\d\\d-\\d\\d|today|yesterday)(?: at |[t ] ?))?" + CLOCK + " ?(?<zone>\\S*)");

    /** The output of {@code date}. The locale determines the order of day and month, and the place of the year. */
    private static final Pattern PRINTED = Pattern.compile("(?i)(?<day>[a-z]{3},? \\w+ \\w+(?: \\d{4})?) " + CLOCK
            + "(?<year> \\d{4}|)(?<zone> [^\\d ]\\S*|)(?<lateYear> \\d{4}|)");

    private static final DateTimeFormatter PRINTED_DAY = DateTimeFormatter.ofPattern(
                    "EEE[,] [MMM d][d MMM] uuuu", Locale.US)
            .withResolverStyle(ResolverStyle.STRICT);

    /** Abbreviations that {@code date} prints for only one offset, unlike CST, CDT, IST and PST. */
    private static final String PRINTED_ZONES = "WET+0 WEST+1 BST+1 CET+1 CEST+2 EET+2 EEST+3 MSK+3 SAST+2 HKT+8 JST+9"
            + " KST+9 AWST+8 AEST+10 AEDT+11 NZST+12 NZDT+13 EDT-4 EST-5 MDT-6 MST-7 PDT-7 AKDT-8 AKST-9 HST-10";

    private static final Pattern UNIT_WORD = Pattern.compile("(?i)(?<=\\d)(sec(ond)?|min(ute)?|hour|day|week)s?");
    private static final Pattern WEEKS = Pattern.compile("^(\\d{1,4})w(?:(\\d{1,4})d)?");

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
                .matcher(text.replaceFirst("(?i)^an? ", "1").replaceAll("(?<!\\d) | (?!\\d)", ""))
                .replaceAll(word -> word.group().substring(0, 1).toLowerCase(Locale.ROOT));
        String inDays = WEEKS.matcher(compact)
                .replaceFirst(weeks -> (7 * Integer.parseInt(weeks.group(1))
                                + (weeks.group(2) == null ? 0 : Integer.parseInt(weeks.group(2))))
                        + "d");
        return GoDuration.withDays(inDays)
                .filter(age -> !age.isNegative())
                .orElseThrow(() ->
                        new IllegalArgumentException("it has no age such as 90s, 15m, 1h30m, 2d or 1w. " + FORMS));
    }

    private static Instant absolute(String text, Instant now) {
        if (text.matches("@\\d{1,15}")) {
            return Instant.ofEpochSecond(Long.parseLong(text.substring(1)));
        }
        boolean printed = PRINTED.matcher(text).matches();
        Matcher parts = (printed ? PRINTED : ABSOLUTE).matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("it is not a time. " + FORMS);
        }
        String name = parts.group("zone").strip();
        Matcher offset =
                Pattern.compile("(?:^| )" + Pattern.quote(name) + "([+-]\\d+)").matcher(PRINTED_ZONES);
        ZoneId zone = zone(printed && offset.find() ? offset.group(1) : name);
        LocalDateTime local;
        try {
            String day = Objects.requireNonNullElse(parts.group("day"), "today");
            LocalDate date = switch (day.toLowerCase(Locale.ROOT)) {
                case "today" -> LocalDate.ofInstant(now, zone);
                case "yesterday" -> LocalDate.ofInstant(now, zone).minusDays(1);
                default ->
                    printed
                            ? LocalDate.parse(day + parts.group("year") + parts.group("lateYear"), PRINTED_DAY)
                            : LocalDate.parse(day);
            };
            local = date.atTime(clock(parts));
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

    private static LocalTime clock(Matcher parts) {
        String clock = parts.group("clock").replace(',', '.');
        LocalTime time = LocalTime.parse(clock.indexOf(':') == 1 ? "0" + clock : clock);
        String half = parts.group("half");
        return half == null
                ? time
                : time.withHour(half.equalsIgnoreCase("pm") ? 12 : 0)
                        .with(ChronoField.CLOCK_HOUR_OF_AMPM, time.getHour());
    }

    /** Abbreviations are refused: CST is used in three parts of the world, and people write CET also in summer. */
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
                problem + ". Write the zone as UTC, an offset such as +01:00, or a name such as Europe/Berlin");
    }
}
