package dev.pando.transport;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A host and port: {@code host:port}, {@code :port} for loopback, or {@code [::1]:port} for an IPv6 address. Parsing
 * does no I/O; {@link #resolve} and {@link #isLoopback} query DNS and may block.
 *
 * @param host a name or IP address (IPv6 without brackets); empty for loopback
 * @param port 0 to 65,535; 0 is valid only for listening and picks a free port
 * @apiNote Extension point.
 */
public record Address(String host, int port) {
    /** The port of a peer whose address names none. */
    public static final int DEFAULT_PORT = 10240;

    private static final int MAX_PORT = 0xffff;
    private static final int MAX_HOST_LENGTH = 253;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_.])?");
    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9_.-]+)?");

    /** Groups: the scheme with its slashes, the host with any port, and the path. */
    private static final Pattern URL =
            Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*://)(?:[^/?#]*@)?([^/?#]*)([^?#]*).*", Pattern.DOTALL);

    private static final Pattern HOST_AND_PORT = Pattern.compile(".+:\\d+");
    private static final String EXAMPLE = "localhost:10240";

    public Address {
        boolean isHost = host.isEmpty()
                || (host.length() <= MAX_HOST_LENGTH
                        && (NAME.matcher(host).matches() || IPV6.matcher(host).matches()));
        if (!isHost) {
            throw new IllegalArgumentException(
                    "'" + abbreviate(host) + "' is not a valid host: give a name or an IP address.");
        }
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("A port must be 0 to 65535, not " + port + ".");
        }
    }

    /**
     * Parses an address, ignoring white space around it.
     *
     * @throws IllegalArgumentException if the text is not a valid address; the message gives the expected form
     */
    public static Address parse(String address) {
        String text = address.strip();
        Matcher url = URL.matcher(text);
        if (url.matches()) {
            throw urlGiven(url);
        }
        if (text.indexOf(',') >= 0) {
            throw invalid(text, "has a comma, but only one address is expected here");
        }
        if (text.indexOf('/') >= 0) {
            throw invalid(text, "has a slash, as a URL or a path does");
        }
        int colon = text.lastIndexOf(':');
        if (colon < 0) {
            throw invalid(text, "has no port");
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
            if (!IPV6.matcher(host).matches()) {
                throw invalid(text, "has something other than an IPv6 address in brackets");
            }
        } else if (host.indexOf(':') >= 0) {
            throw invalid(
                    text,
                    "has more than one colon; separate several addresses with commas, and put an IPv6 address in"
                            + " brackets, as in [::1]:10240");
        } else if (!host.isEmpty() && !NAME.matcher(host).matches()) {
            throw invalid(text, "has a host that is neither a name nor an IP address");
        }
        if (host.length() > MAX_HOST_LENGTH) {
            throw invalid(text, "has a host longer than " + MAX_HOST_LENGTH + " characters");
        }
        return new Address(host, port(text, text.substring(colon + 1)));
    }

    /**
     * Parses a member's address, whose port may be left out: {@code host}, {@code [::1]} and {@code ::1} mean port
     * {@value #DEFAULT_PORT}. Converts the host to lower case.
     *
     * @throws IllegalArgumentException if the text is not a valid address, or has no host or port 0
     */
    public static Address parsePeer(String address) {
        String text = address.strip();
        boolean isBareIpv6 =
                text.indexOf(':') != text.lastIndexOf(':') && IPV6.matcher(text).matches();
        boolean hasNoPort = text.indexOf(':') < 0 || (text.startsWith("[") && text.endsWith("]"));
        Address parsed =
                isBareIpv6 ? new Address(text, DEFAULT_PORT) : parse(hasNoPort ? text + ":" + DEFAULT_PORT : text);
        if (parsed.host.isEmpty() || parsed.host.chars().allMatch(Character::isDigit)) {
            throw invalid(text, "has no host");
        }
        if (parsed.port == 0 || parsed.host.equals("0.0.0.0") || parsed.host.equals("::")) {
            throw invalid(text, "can be listened on, but not connected to");
        }
        return new Address(parsed.host.toLowerCase(Locale.ROOT), parsed.port);
    }

    /**
     * Splits comma-separated lists into single addresses, without white space around them and without empty ones. Does
     * not validate the addresses.
     */
    public static List<String> split(List<String> lists) {
        return lists.stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip)
                .filter(address -> !address.isEmpty())
                .toList();
    }

    /** The message omits the URL's user, password and query, which may be secret. */
    private static IllegalArgumentException urlGiven(Matcher url) {
        String authority = url.group(2);
        String example = HOST_AND_PORT.matcher(authority).matches() ? abbreviate(authority) : EXAMPLE;
        return new IllegalArgumentException("The address '" + abbreviate(url.group(1) + authority + url.group(3))
                + "' is a URL: write HOST:PORT without a scheme or path, for example " + example + ".");
    }

    private static int port(String text, String digits) {
        boolean isNumber =
                !digits.isEmpty() && digits.length() <= 5 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!isNumber || Integer.parseInt(digits) > MAX_PORT) {
            throw invalid(text, "has a port that is not a number from 0 to 65535");
        }
        return Integer.parseInt(digits);
    }

    private static IllegalArgumentException invalid(String text, String what) {
        return new IllegalArgumentException(
                "The address '" + abbreviate(text) + "' " + what + ": write HOST:PORT, for example " + EXAMPLE + ".");
    }

    private static String abbreviate(String text) {
        return text.length() <= 100 ? text : text.substring(0, 100) + "…";
    }

    /**
     * Resolves the host to all of its IP addresses, at least one.
     *
     * @throws UnknownHostException if the name does not resolve
     */
    public List<InetAddress> resolve() throws UnknownHostException {
        if (host.isEmpty()) {
            return List.of(InetAddress.getLoopbackAddress());
        }
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            UnknownHostException explained = new UnknownHostException("The host '" + host
                    + "' does not resolve to an address: check its spelling and your DNS settings.");
            explained.initCause(e);
            throw explained;
        }
    }

    /**
     * Returns whether the host resolves only to loopback addresses, and so is unreachable from other hosts.
     *
     * @throws UnknownHostException if the name does not resolve
     */
    public boolean isLoopback() throws UnknownHostException {
        return resolve().stream().allMatch(InetAddress::isLoopbackAddress);
    }

    /** Returns whether the host resolves to an address of this machine; false if it does not resolve. Queries DNS. */
    public boolean isLocal() {
        try {
            for (InetAddress resolved : resolve()) {
                if (resolved.isLoopbackAddress() || NetworkInterface.getByInetAddress(resolved) != null) {
                    return true;
                }
            }
            return false;
        } catch (UnknownHostException | SocketException e) {
            return false;
        }
    }

    /** Returns the same host with another port, such as the one assigned for port 0. */
    public Address withPort(int other) {
        return new Address(host, other);
    }

    /** Returns the address in the form that {@link #parse} accepts. */
    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
