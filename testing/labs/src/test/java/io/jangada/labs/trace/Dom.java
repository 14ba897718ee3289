package io.jangada.labs.trace;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The document that the browser has created from the page. */
record Dom(String html) {

    /** Returns a numeric attribute of the status line, for example {@code shown}. */
    long number(String name) {
        return Long.parseLong(attribute(name));
    }

    String attribute(String name) {
        return find("id=\"status\"[^>]* data-" + name + "=\"([^\"]*)\"").replace("&amp;", "&");
    }

    String status() {
        return find("id=\"status\"[^>]*>([^<]*)<");
    }

    /** Returns the text about the selected event, without tags. */
    String event() {
        return find("(?s)<div id=\"event\"[^>]*>(.*?)</div>\\s*<table")
                .replaceAll("<[^>]*>", " ")
                .strip();
    }

    /** Returns the states of all servers, with spaces between cells and bars between servers. */
    String states() {
        return find("(?s)<tbody>(.*?)</tbody>")
                .replace("</tr>", " | ")
                .replaceAll("<[^>]*>", " ")
                .replaceAll("\\s+", " ")
                .strip();
    }

    /** Returns the error that the page shows, or "". */
    String error() {
        return find("<div id=\"error\" role=\"alert\"[^>]*>([^<]*)<");
    }

    String title() {
        return find("<h1 id=\"title\">([^<]*)<");
    }

    private String find(String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(html);
        if (!matcher.find()) {
            throw new AssertionError("Cannot find " + pattern + " in the document:\n"
                    + html.substring(0, Math.min(3_000, html.length())));
        }
        return matcher.group(1);
    }
}
