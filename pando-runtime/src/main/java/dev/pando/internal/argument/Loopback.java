package dev.pando.internal.argument;

import dev.pando.transport.Address;
import java.util.regex.Pattern;

/** Recognizes a loopback address by its spelling, without a DNS query. Stateless. */
public final class Loopback {
    private static final Pattern HOST = Pattern.compile("(?i)localhost|127\\.[0-9.]+|::1");

    private Loopback() {}

    /** @throws IllegalArgumentException if the address is invalid */
    public static boolean is(String address) {
        return HOST.matcher(Address.parse(address).host()).matches();
    }
}
