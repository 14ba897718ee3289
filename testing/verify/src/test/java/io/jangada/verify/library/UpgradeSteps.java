package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The edits in {@code config/upgrade-steps.txt}, which describes its format. */
final class UpgradeSteps {
    private static final Pattern EDIT = Pattern.compile("(?m)((?:^-.*\n)+)((?:^\\+.*\n)*)");
    private static final Pattern STEP = Pattern.compile("\\* (\\S.*)\n((?:" + EDIT + ")+)");
    private static final Pattern ACTION_NEEDED = Pattern.compile("(?s)\n### Action needed\n.*?(?=\n##|$)");

    private record Edit(String from, String to) {}

    private final List<Edit> edits = new ArrayList<>();
    private final Set<Edit> used = new HashSet<>();

    /** Reads the steps, and fails if one has no item under "Action needed" in this part of the changelog. */
    UpgradeSteps(String steps, String changelog) {
        String actions = ACTION_NEEDED
                .matcher(changelog)
                .results()
                .map(section -> section.group().replaceAll("\\s+", " "))
                .collect(Collectors.joining());
        String text = steps.replaceAll("(?m)^#.*\n", "");
        assertThat(STEP.matcher(text).replaceAll("")).as("lines outside a step").isBlank();
        STEP.matcher(text).results().forEach(step -> {
            assertThat(actions).as("Action needed in CHANGELOG.md").contains("* " + step.group(1));
            EDIT.matcher(step.group(2))
                    .results()
                    .forEach(edit -> edits.add(new Edit(withoutSigns(edit.group(1)), withoutSigns(edit.group(2)))));
        });
    }

    private static String withoutSigns(String lines) {
        return lines.replaceAll("(?m)^.", "").strip();
    }

    String apply(String code) {
        String result = code;
        for (Edit edit : edits) {
            String words =
                    Stream.of(edit.from().split("\\s+")).map(Pattern::quote).collect(Collectors.joining("\\s+"));
            Matcher match = Pattern.compile(words).matcher(result);
            if (match.find()) {
                used.add(edit);
                result = match.replaceAll(Matcher.quoteReplacement(edit.to()));
            }
        }
        return result;
    }

    /** Returns the old texts that {@link #apply} has not found. */
    List<String> unused() {
        return edits.stream()
                .filter(edit -> !used.contains(edit))
                .map(Edit::from)
                .toList();
    }
}
