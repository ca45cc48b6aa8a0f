package dev.pando.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.transport.Principal;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of an access file: the roles that it grants, the tokens that it accepts, and the credentials that it
 * denies. {@link PolicyParser} creates it, and {@link AccessControl} decides by it. Immutable apart from a cache, and
 * thread-safe.
 *
 * <p>A policy has a mode. In {@code mode enforce}, a request without a grant is denied. In {@code mode audit}, it is
 * logged but proceeds. The deny list applies in both.
 */
public final class Policy implements Authorizer {
    static final String SERIAL_PREFIX = "serial:";
    static final String OF_HOLDER = " of ";

    private static final int HASH_DIGITS = 12;
    private static final int MAX_CACHED_DECISIONS = 8_192;
    private static final int MAX_CACHED_NAME_LENGTH = 100;

    private final List<Grant> grants;
    private final Map<String, List<Grant>> grantsByPrincipal;
    private final Map<String, String> tokenNamesByDigest;
    private final Set<String> denied;
    private final boolean isEnforced;
    private final boolean auditsWrites;
    private final String hash;
    private final Remarks remarks;

    /** Makes the cost of a request independent of the number of grants that its caller has. */
    private final Map<CacheKey, Boolean> decisions = new ConcurrentHashMap<>();

    private record CacheKey(String principal, Permission needed) {}

    /** What the parser has noticed about valid lines: likely mistakes, and facts that are probably intended. */
    record Remarks(List<String> warnings, List<String> notes) {}

    /**
     * @param denied principals' names, and serial numbers after {@link #SERIAL_PREFIX}. {@link #OF_HOLDER} and a name
     *     may follow a serial number
     */
    Policy(
            List<Grant> grants,
            Map<String, String> tokenNamesByDigest,
            Set<String> denied,
            boolean isEnforced,
            boolean auditsWrites,
            Remarks remarks) {
        this.grants = List.copyOf(grants);
        this.grantsByPrincipal = grants.stream().collect(Collectors.groupingBy(Grant::principal));
        this.tokenNamesByDigest = Map.copyOf(tokenNamesByDigest);
        this.denied = Set.copyOf(denied);
        this.isEnforced = isEnforced;
        this.auditsWrites = auditsWrites;
        this.remarks = remarks;
        this.hash = computeHash();
    }

    private String computeHash() {
        Set<String> statements = new TreeSet<>();
        for (Grant grant : grants) {
            statements.add(String.join(
                    "\t",
                    "grant",
                    grant.principal(),
                    grant.role().toString(),
                    grant.groupPattern(),
                    grant.machinePattern()));
        }
        tokenNamesByDigest.forEach((digest, name) -> statements.add("token\t" + name + "\t" + digest));
        denied.forEach(name -> statements.add("deny\t" + name));
        statements.add("enforce\t" + isEnforced);
        statements.add("audit\t" + auditsWrites);
        return sha256(String.join("\n", statements)).substring(0, HASH_DIGITS);
    }

    /** Returns the SHA-256 digest of a text, in lower-case hexadecimal. */
    public static String sha256(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable, although every Java runtime must provide it.", e);
        }
    }

    /** Returns whether a grant covers the request. Ignores the deny list, the mode, and the rights of members. */
    @Override
    public boolean allows(Principal principal, AccessRole role, String group, String machine) {
        Permission needed = new Permission(role, group, machine);
        CacheKey key = new CacheKey(principal.name(), needed);
        Boolean cached = decisions.get(key);
        if (cached != null) {
            return cached;
        }
        boolean isGranted = grantsOf(principal).stream().anyMatch(grant -> grant.covers(needed));
        if (decisions.size() >= MAX_CACHED_DECISIONS) {
            decisions.clear();
        }
        if (machine.length() <= MAX_CACHED_NAME_LENGTH) {
            decisions.put(key, isGranted);
        }
        return isGranted;
    }

    /** Returns all grants, in the order of the file. */
    public List<Grant> grants() {
        return grants;
    }

    public List<Grant> grantsOf(Principal principal) {
        return grantsByPrincipal.getOrDefault(principal.name(), List.of());
    }

    /** Returns whether the deny list has the principal's name or serial number. */
    public boolean denies(Principal principal) {
        if (denied.isEmpty()) {
            return false;
        }
        String serial = SERIAL_PREFIX + principal.serial();
        return denied.contains(principal.name())
                || denied.contains(serial)
                || denied.contains(serial + OF_HOLDER + principal.name());
    }

    /** Returns whether the principal is denied, but another certificate with its name need not be. */
    boolean deniesOnlySerialOf(Principal principal) {
        return denies(principal) && !denied.contains(principal.name());
    }

    public boolean deniesSerials() {
        return denied.stream().anyMatch(entry -> entry.startsWith(SERIAL_PREFIX));
    }

    /** Returns a warning for each deny statement that may withdraw less or more than intended, such as a mistyped name. */
    public List<String> denyWarnings() {
        Stream<String> ofNames = denied.stream()
                .map(Policy::nameIn)
                .filter(name -> !name.isEmpty() && !grantsByPrincipal.containsKey(name))
                .distinct()
                .sorted()
                .map(this::describeUngranted);
        return Stream.concat(ofNames, remarks.warnings().stream()).toList();
    }

    private String describeUngranted(String name) {
        return "A deny line names " + name + ", which has no grant. Check the spelling. If it is a member's name, the"
                + " line cuts off every server with that " + (denied.contains(name) ? "name." : "certificate.");
    }

    /** Returns the principal's name in an entry of the deny list; empty if the entry is only a serial number. */
    private static String nameIn(String entry) {
        if (!entry.startsWith(SERIAL_PREFIX)) {
            return entry;
        }
        int separator = entry.indexOf(OF_HOLDER);
        return separator < 0 ? "" : entry.substring(separator + OF_HOLDER.length());
    }

    public List<String> notes() {
        return remarks.notes();
    }

    /** Returns the principal names of the tokens. */
    public Set<String> tokenNames() {
        return new TreeSet<>(tokenNamesByDigest.values());
    }

    public boolean hasTokens() {
        return !tokenNamesByDigest.isEmpty();
    }

    /** Returns the holder of a token, or null if the policy does not list the token. */
    public @Nullable Principal holderOf(String token) {
        // The time of this lookup depends only on the digest, which tells a caller nothing about a valid token.
        String name = tokenNamesByDigest.get(sha256(token));
        return name == null ? null : Principal.of(name);
    }

    /** Returns false in {@code mode audit}, in which a missing grant is only logged. */
    public boolean isEnforced() {
        return isEnforced;
    }

    public boolean auditsWrites() {
        return auditsWrites;
    }

    /** Identifies the statements. Their order, comments, spacing and the file's encoding do not affect it. */
    public String hash() {
        return hash;
    }
}
