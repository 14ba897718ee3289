package io.jangada.transport.tls;

import io.jangada.transport.address.HostAndPort;
import io.netty.util.NetUtil;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Compares hosts with the subject alternative names of certificates. */
public final class HostNames {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private HostNames() {}

    /** Returns whether a subject alternative name is this host. A name can start with a wildcard for one label. */
    public static boolean isHost(List<?> name, String host) {
        String value = String.valueOf(name.get(1));
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return name.get(0).equals(IP_ADDRESS)
                    && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(value));
        }
        if (!name.get(0).equals(DNS_NAME)) {
            return false;
        }
        String pattern = HostAndPort.withoutFinalDot(value).toLowerCase(Locale.ROOT);
        String wanted = HostAndPort.withoutFinalDot(host).toLowerCase(Locale.ROOT);
        int dot = wanted.indexOf('.');
        return pattern.equals(wanted) || (dot > 0 && pattern.equals("*" + wanted.substring(dot)));
    }
}
