package dev.pando.access;

import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.core.encoding.Utf8Text;
import dev.pando.transport.Principal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses an access file, whose syntax {@code docs/reference/access.md} describes. An error message names the line but
 * does not quote it, because a token pasted by mistake would then reach logs and the status.
 */
public final class PolicyParser {
    public static final int MAX_BYTES = 4 << 20;

    private static final int MAX_LINE_LENGTH = 4_096;
    private static final String CERT_PREFIX = "cert:";
    private static final String TOKEN_PREFIX = "token:";
    private static final String SPIFFE_PREFIX = "spiffe://";
    private static final Pattern TOKEN_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
    private static final Pattern DIGEST = Pattern.compile("sha256:([0-9a-f]{64})");

    /**
     * Accepts a serial number as tools print it: {@code serial=1a2b}, {@code serial:0x1a:2b}, {@code serial number:
     * 1a2b} or {@code serial:6699 (0x1a2b)}.
     */
    private static final Pattern SERIAL = Pattern.compile("(?:serial(?: number)?[:=] ?){1,2}"
            + "(?:[0-9]+ \\((?=0x.*\\)))?(?:0x)?(-?[0-9a-f]{1,128}(?::[0-9a-f]{2,128}){0,64}):?\\)?");

    /** A shorter serial number probably comes from a counter, so that another issuer may use it too. */
    private static final int RANDOM_SERIAL_BITS = 32;

    /** A random hexadecimal number of this length almost always contains a letter. */
    private static final Pattern LONG_DECIMAL = Pattern.compile("[0-9]{18,}");

    private static final Pattern GROUP_PATTERN = Pattern.compile("[A-Za-z0-9*][A-Za-z0-9._*-]*");
    private static final Set<String> EMPTY_TOKEN_DIGESTS = Set.of(Policy.sha256(""), Policy.sha256("\n"));

    private final List<Grant> grants = new ArrayList<>();
    private final Map<String, String> tokenNamesByDigest = new HashMap<>();
    private final Set<String> denied = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** Null until a {@code mode} line is found. */
    private @Nullable String mode;

    private boolean auditsWrites;
    private boolean hasStatement;

    private PolicyParser() {}

    /** @param source the file's name, for messages */
    public static Policy parse(String source, byte[] content) throws PolicyException {
        if (content.length > MAX_BYTES) {
            throw new PolicyException("The access file " + source + " is larger than the limit of 4 MiB.");
        }
        PolicyParser parser = new PolicyParser();
        Iterator<String> lines = textOf(source, content).lines().iterator();
        for (int number = 1; lines.hasNext(); number++) {
            try {
                parser.parseLine(number, lines.next());
            } catch (IllegalArgumentException e) {
                throw new PolicyException(
                        "The access file " + source + " has a mistake in line " + number + ". " + e.getMessage());
            }
        }
        if (!parser.hasStatement) { // a failed copy leaves an empty file
            throw new PolicyException(
                    "The access file " + source + " has no statements. To deny every client, write 'mode enforce'.");
        }
        boolean isEnforced = !"audit".equals(parser.mode);
        Policy.Remarks remarks = new Policy.Remarks(List.copyOf(parser.warnings), List.copyOf(parser.notes));
        return new Policy(
                parser.grants, parser.tokenNamesByDigest, parser.denied, isEnforced, parser.auditsWrites, remarks);
    }

    /** A crash can leave zeros in place of the file's end. Decoding rejects them, so no deny line is lost unnoticed. */
    private static String textOf(String source, byte[] content) throws PolicyException {
        try {
            return Utf8Text.decode(content, "The access file " + source);
        } catch (IllegalArgumentException e) {
            throw new PolicyException(String.valueOf(e.getMessage()));
        }
    }

    private void parseLine(int number, String line) {
        require(line.length() <= MAX_LINE_LENGTH, "A line may have at most 4,096 characters.");
        PolicyWords.Line parts = PolicyWords.split(line);
        checkComment(number, parts.comment());
        List<String> words = parts.words();
        if (words.isEmpty()) {
            return;
        }
        hasStatement = true;
        switch (lowerCase(words.get(0))) {
            case "grant" -> parseGrant(number, words);
            case "token" -> parseToken(words);
            case "deny" -> parseDeny(number, words);
            case "mode" -> parseMode(words);
            case "audit" -> parseAudit(words);
            default ->
                throw new IllegalArgumentException(
                        "A line must start with grant, token, deny, mode or audit, or with # for a comment.");
        }
    }

    private void checkComment(int number, String comment) {
        CommentedDeny found = CommentedDeny.in(comment);
        require(
                found != CommentedDeny.JOINED,
                "A deny statement is joined to the end of a comment. Put it on a line of its own.");
        if (found == CommentedDeny.AFTER_TEXT) {
            warn(
                    number,
                    "A deny statement in a comment has no effect. If it should apply, put it on a line of its own.");
        } else if (found == CommentedDeny.DISABLED) {
            notes.add("Line " + number + ": A deny statement is commented out.");
        }
    }

    private void warn(int number, String message) {
        warnings.add("Line " + number + ": " + message);
    }

    private void parseGrant(int number, List<String> words) {
        require(
                words.size() == 4,
                "Write 'grant PRINCIPAL ROLE GROUP/MACHINE', with one of each. Put double quotes around a name that contains spaces.");
        String principal = principalName(words.get(1));
        AccessRole role = role(words.get(2));
        String[] patterns = words.get(3).split("/", 2);
        String machinePattern = patterns.length == 2 ? patterns[1] : Authorizer.ALL;
        require(
                GROUP_PATTERN.matcher(patterns[0]).matches(),
                "A group pattern consists of letters, digits, dots, hyphens, underscores and *. Write * for all groups.");
        require(!machinePattern.isEmpty(), "Write a state machine's name, or *, after the slash.");
        grants.add(new Grant(number, principal, role, patterns[0], machinePattern));
    }

    /** A name may have several tokens, so that its holder can change from one to the next. */
    private void parseToken(List<String> words) {
        String usage =
                "Write 'token NAME sha256:DIGEST', with the 64 hexadecimal digits of the token's SHA-256 digest. `pando access token` prints such a line.";
        require(words.size() == 3, usage);
        String name = tokenPrincipal(words.get(1));
        Matcher matcher = DIGEST.matcher(lowerCase(words.get(2)));
        require(matcher.matches(), usage);
        String digest = matcher.group(1);
        require(!EMPTY_TOKEN_DIGESTS.contains(digest), "This is the digest of an empty token. Generate it again.");
        String earlier = tokenNamesByDigest.put(digest, name);
        require(
                earlier == null || earlier.equals(name),
                "An earlier line gives the same token another name. Generate one token for each name.");
    }

    private void parseDeny(int number, List<String> words) {
        if (words.size() > 1 && lowerCase(words.get(1)).startsWith("serial")) {
            parseDeniedSerial(number, words.subList(1, words.size()));
            return;
        }
        require(
                words.size() == 2,
                "Write 'deny PRINCIPAL' or 'deny serial:HEX'. A deny line withdraws the whole credential, so it takes no role or group.");
        denied.add(principalName(words.get(1)));
    }

    /** Parses a serial number, which {@code of PRINCIPAL} may follow. */
    private void parseDeniedSerial(int number, List<String> words) {
        int count = words.size();
        boolean hasHolder = count > 2 && words.get(count - 2).equalsIgnoreCase("of");
        List<String> serialWords = hasHolder ? words.subList(0, count - 2) : words;
        Matcher matcher = SERIAL.matcher(lowerCase(String.join(" ", serialWords)));
        require(
                matcher.matches(),
                "Write 'deny serial:HEX' or 'deny serial:HEX of PRINCIPAL', with one hexadecimal serial number, as `openssl x509 -noout -serial -in FILE` prints it.");
        BigInteger serial = new BigInteger(matcher.group(1).replace(":", ""), 16);
        String entry = Policy.SERIAL_PREFIX + serial.toString(16);
        if (LONG_DECIMAL.matcher(matcher.group(1)).matches()) {
            warn(number, "The serial number looks decimal, but is read as hexadecimal.");
        }
        if (hasHolder) {
            String holder = principalName(words.get(count - 1));
            require(
                    holder.startsWith(CERT_PREFIX) || holder.startsWith(SPIFFE_PREFIX),
                    "Only a certificate has a serial number. After 'of', write cert:NAME or a SPIFFE id.");
            denied.add(entry + Policy.OF_HOLDER + holder);
            return;
        }
        denied.add(entry);
        if (serial.bitLength() < RANDOM_SERIAL_BITS) {
            warn(
                    number,
                    "This withdraws the certificate with that hexadecimal serial number from every issuer, even a member's. To withdraw one holder's, write 'deny serial:HEX of PRINCIPAL'.");
        }
    }

    private void parseMode(List<String> words) {
        String named = words.size() == 2 ? lowerCase(words.get(1)) : "";
        require(named.equals("audit") || named.equals("enforce"), "Write 'mode enforce' or 'mode audit'.");
        require(mode == null || mode.equals(named), "An earlier line sets the other mode. Remove one of the two.");
        mode = named;
    }

    private void parseAudit(List<String> words) {
        require(
                words.size() == 2 && words.get(1).equalsIgnoreCase("writes"),
                "Write 'audit writes' to log every write, or 'mode audit' to log missing grants without enforcing them.");
        auditsWrites = true;
    }

    /**
     * Returns the {@link Principal#name} that a word means.
     *
     * @throws IllegalArgumentException if the word names no principal
     */
    public static String principalName(String word) {
        String lowerCase = lowerCase(word);
        if (lowerCase.equals(Principal.ANONYMOUS.name())) {
            return lowerCase;
        }
        if (lowerCase.startsWith(TOKEN_PREFIX)) {
            return tokenPrincipal(word.substring(TOKEN_PREFIX.length()));
        }
        boolean isCertificate = lowerCase.startsWith(CERT_PREFIX);
        String name = isCertificate ? word.substring(CERT_PREFIX.length()) : word;
        // A wildcard certificate has a common name such as *.example.org, which is matched literally.
        boolean isWildcardHost = name.startsWith("*.") && name.lastIndexOf('*') == 0;
        require(isWildcardHost || !name.contains("*"), "A principal cannot be a pattern. Write one line for each.");
        if (name.startsWith(SPIFFE_PREFIX)) {
            return name;
        }
        require(
                isCertificate && !name.isEmpty(),
                "A principal is cert:COMMON-NAME, token:NAME, a SPIFFE id or anonymous.");
        require(!name.startsWith("CN="), "Write the common name without 'CN='.");
        require(!name.matches("['\u2018\u201c].*"), "Only straight double quotes can enclose a name.");
        return CERT_PREFIX + name;
    }

    private static String tokenPrincipal(String name) {
        require(
                TOKEN_NAME.matcher(name).matches(),
                "A token's name has 1 to 64 letters, digits, dots, hyphens, underscores and @ signs.");
        return TOKEN_PREFIX + name;
    }

    /** @throws IllegalArgumentException if the word names no role */
    public static AccessRole role(String word) {
        for (AccessRole role : AccessRole.values()) {
            if (role.name().equalsIgnoreCase(word)) {
                return role;
            }
        }
        throw new IllegalArgumentException(
                "The role must be one of monitor, read, write and admin. Each includes those before it.");
    }

    private static String lowerCase(String word) {
        return word.toLowerCase(Locale.ROOT);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
