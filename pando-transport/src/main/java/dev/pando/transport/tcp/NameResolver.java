package dev.pando.transport.tcp;

import dev.pando.transport.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the current IP addresses of a host name although the JVM caches lookups, by default for 30 s, and failed ones
 * for 10 s. A library must not change those JVM-wide settings.
 *
 * <p>The JVM keys its cache by the exact spelling of a name, while DNS ignores case (RFC 4343). So each lookup uses
 * another mix of upper and lower case, and lookups are paced so that no spelling is reused while it is cached. A name
 * with nine letters or more can be looked up every 100 ms, one with six about twice a second. Hosts files are read directly,
 * because some resolvers match their entries by case. The cached answer remains as a fallback.
 *
 * <p>Thread-safe. Lookups block.
 */
final class NameResolver {
    /** Shared by all transports, like the cache whose spellings it rations. */
    static final NameResolver SYSTEM =
            new NameResolver(host -> new Address(host, 0).resolve(), HostsFile::lookUp, System::nanoTime);

    private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Bounds the entries that one name can add to the JVM's cache, at 4,096. */
    private static final int MAX_VARIED_LETTERS = 12;

    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

    private final Lookup lookup;
    private final Function<String, List<InetAddress>> hostsFile;
    private final LongSupplier nanoTime;

    /** Guarded by itself. */
    private final Map<String, Name> names = new RecentlyUsed<>();

    /** A lookup through the JVM's cache. */
    interface Lookup {
        List<InetAddress> addressesOf(String host) throws UnknownHostException;
    }

    /**
     * The addresses of a host.
     *
     * @param fresh from a lookup that the cache did not answer; empty if that failed
     * @param cached from an ordinary lookup; empty if that failed
     * @param failure why the ordinary lookup failed, or null
     */
    record Answer(
            List<InetAddress> fresh,
            List<InetAddress> cached,
            @Nullable UnknownHostException failure) {
        /** Returns the addresses most likely to be right. */
        List<InetAddress> current() {
            return fresh.isEmpty() ? cached : fresh;
        }

        List<InetAddress> all() {
            return Stream.concat(fresh.stream(), cached.stream()).distinct().toList();
        }
    }

    NameResolver(Lookup lookup, Function<String, List<InetAddress>> hostsFile, LongSupplier nanoTime) {
        this.lookup = lookup;
        this.hostsFile = hostsFile;
        this.nanoTime = nanoTime;
    }

    /** Returns whether the host is a name whose addresses may change, unlike an IP address or loopback. */
    static boolean mayMove(String host) {
        return !host.isEmpty() && !host.equalsIgnoreCase("localhost") && !isIpAddress(host);
    }

    static boolean isIpAddress(String host) {
        return IP_ADDRESS.matcher(host).matches();
    }

    Answer resolve(String host) {
        List<InetAddress> fresh = mayMove(host) ? freshAddresses(host) : List.of();
        try {
            List<InetAddress> cached = lookup.addressesOf(host);
            // A hosts file is not in the JVM's order of preference between IPv4 and IPv6.
            Class<?> preferred = cached.get(0).getClass();
            Comparator<InetAddress> order = Comparator.comparing(address -> !preferred.isInstance(address));
            return new Answer(fresh.stream().sorted(order).toList(), cached, null);
        } catch (UnknownHostException e) {
            return new Answer(fresh, List.of(), e);
        }
    }

    private List<InetAddress> freshAddresses(String host) {
        List<InetAddress> listed = hostsFile.apply(host);
        if (!listed.isEmpty()) {
            return listed;
        }
        Name name;
        String spelling;
        synchronized (names) {
            name = names.computeIfAbsent(host.toLowerCase(Locale.ROOT), unused -> new Name(host));
            spelling = name.nextSpelling(nanoTime.getAsLong());
        }
        if (spelling != null) {
            try {
                name.latest = lookup.addressesOf(spelling);
            } catch (UnknownHostException e) {
                name.latest = List.of();
            }
        }
        return name.latest;
    }

    /** The spellings of one name, and its latest answer. */
    private static final class Name {
        private final String host;

        /** The number of spellings, a power of two. */
        private final int spellings;

        private long lookups;
        private long lastLookupNanos;
        private volatile List<InetAddress> latest = List.of();

        Name(String host) {
            this.host = host;
            long letters = host.chars().filter(Character::isLetter).count();
            this.spellings = 1 << Math.min(letters, MAX_VARIED_LETTERS);
        }

        /** Returns the spelling to look up, at first the name as written, or null if it is too early for a lookup. */
        @Nullable String nextSpelling(long nowNanos) {
            int variants = Math.max(1, spellings - 1); // ordinary lookups keep the name as written in the cache
            if (lookups > 1 && nowNanos - lastLookupNanos <= Math.max(MIN_INTERVAL_NANOS, CACHE_NANOS / variants)) {
                return null;
            }
            long flips = lookups == 0 ? 0 : 1 + (lookups - 1) % variants;
            lookups++;
            lastLookupNanos = nowNanos;
            char[] spelling = host.toCharArray();
            for (int i = 0; i < spelling.length; i++) {
                char c = spelling[i];
                if (Character.isLetter(c)) {
                    if ((flips & 1) == 1) {
                        spelling[i] = Character.isUpperCase(c) ? Character.toLowerCase(c) : Character.toUpperCase(c);
                    }
                    flips >>= 1;
                }
            }
            return new String(spelling);
        }
    }
}
