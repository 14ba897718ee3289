package io.jangada.api.internal;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compares addresses of the form {@code host:port}. Equal IP addresses are equal in any spelling, and names are not
 * looked up. Do not replace a spelling in stored or sent data: older releases compare the texts.
 */
public final class Addresses {
    public static final Comparator<String> ORDER =
            (one, other) -> one.equals(other) ? 0 : key(one).compareTo(key(other));

    private static final Pattern IPV4 = Pattern.compile("([0-9]+\\.){3}[0-9]+:[0-9]+");
    private static final Pattern IPV6 = Pattern.compile("\\[([\\p{XDigit}.]*:[\\p{XDigit}.:]*)(%.*)?](:[0-9]+)");

    private static final Pattern LEADING_ZERO = Pattern.compile("\\b0+\\B");

    private Addresses() {}

    public static boolean same(String one, String other) {
        return one.equals(other) || key(one).equals(key(other));
    }

    /** Returns a modifiable set that has each address once, and finds it in any spelling. */
    public static SortedSet<String> setOf(Collection<String> addresses) {
        SortedSet<String> all = new TreeSet<>(ORDER);
        all.addAll(addresses);
        return all;
    }

    /** Returns an address as a result of {@link #setOf} spells it, or unchanged if that set lacks it. */
    public static String spelledAsIn(SortedSet<String> known, String address) {
        return known.contains(address) ? known.tailSet(address).first() : address;
    }

    /** Returns a text that is equal for equal addresses. */
    public static String key(String address) {

        Matcher parts = IPV6.matcher(address);
        if (!parts.matches()) {
            return IPV4.matcher(address).matches()
                    ? LEADING_ZERO.matcher(address).replaceAll("")
                    : address;
        }
        try {
            // The brackets prevent a lookup.
            InetAddress host = InetAddress.getByName("[" + parts.group(1) + "]");
            String text = host.getHostAddress() + (parts.group(2) == null ? "" : parts.group(2));
            return (host instanceof Inet4Address ? text : "[" + text + "]") + parts.group(3);
        } catch (UnknownHostException e) {
            return address;
        }
    }
}
