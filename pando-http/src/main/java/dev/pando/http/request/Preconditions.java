package dev.pando.http.request;

import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A request's {@code If-Match} and {@code If-None-Match} headers (RFC 9110, section 13). Only the map's values have
 * entity tags, which are their versions in quotes.
 *
 * @param ifMatch null if the header is absent
 * @param ifNoneMatch null if the header is absent
 */
public record Preconditions(
        @Nullable Tags ifMatch, @Nullable Tags ifNoneMatch) {
    /** One element of a list. A tag may contain commas, and a list may contain empty elements. */
    private static final Pattern TAG = Pattern.compile("\\G[ \\t,]*+(W/)?(\"[^\"\\s]*+\")[ \\t]*+(?:,|$)");

    private static final Pattern SEPARATORS = Pattern.compile("[ \\t,]*");

    /**
     * The value of one header.
     *
     * @param isAny whether the value is {@code *}
     * @param tags the tags that can match, in quotes and without {@code W/}
     */
    public record Tags(boolean isAny, List<String> tags) {
        /** @param tag the tag of a resource that exists; null if it has none */
        boolean match(@Nullable String tag) {
            return isAny || (tag != null && tags.contains(tag));
        }
    }

    /** @throws ProblemException if a header is malformed */
    public static Preconditions of(Exchange exchange) {
        return new Preconditions(parse(exchange, "If-Match"), parse(exchange, "If-None-Match"));
    }

    private static @Nullable Tags parse(Exchange exchange, String header) {
        List<String> lines = exchange.request().getHeaders().getValuesList(header);
        if (lines.isEmpty()) {
            return null;
        }
        String value = String.join(",", lines);
        if (value.equals("*")) {
            return new Tags(true, List.of());
        }
        List<String> tags = new ArrayList<>();
        int end = 0;
        for (Matcher tag = TAG.matcher(value); tag.find(); end = tag.end()) {
            tags.add(originalTag(tag.group(2)));
        }
        // An empty header is more likely an unset variable than a wish to write unconditionally.
        if (end == 0 || !SEPARATORS.matcher(value.substring(end)).matches()) {
            throw ProblemException.invalid("'" + header + "' must be * or a list of quoted tags, such as \"4\", not '"
                    + ClientText.brief(value) + "'.");
        }
        return new Tags(false, tags);
    }

    /**
     * Undoes what a compressing proxy does to an entity tag: nginx marks it as weak, and Apache and Caddy append the
     * coding. A tag names a version and not its bytes, so even If-Match accepts those forms.
     */
    public static String originalTag(String tag) {
        return tag.replaceFirst("^W/", "").replaceFirst("-(gzip|br|zstd|deflate)(\"?)$", "$2");
    }

    public boolean passesIfMatch(@Nullable String tag) {
        return ifMatch == null || ifMatch.match(tag);
    }

    boolean passesIfNoneMatch(@Nullable String tag) {
        return ifNoneMatch == null || !ifNoneMatch.match(tag);
    }

    /** @throws ProblemException if the conditions forbid a write to a resource that has no entity tag */
    public void checkUntaggedWrite() {
        if (!passesIfMatch(null) || !passesIfNoneMatch(null)) {
            throw untagged();
        }
    }

    static ProblemException untagged() {
        return new ProblemException(
                Problem.VERSION_MISMATCH,
                "The condition failed: only /map/KEY has versions. Remove If-Match and If-None-Match.");
    }
}
