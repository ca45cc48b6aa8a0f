package dev.pando.http.server;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The web origins that an operator allows, in addition to the one that a request's Host header names. Immutable.
 *
 * @param publicUrl where a reverse proxy serves this server, without a final slash
 * @param ofServices the origins whose pages may call the services' commands and queries
 */
public record Origins(Optional<URI> publicUrl, Set<String> ofServices) {
    public static final Origins NONE = new Origins(Optional.empty(), Set.of());

    /** @throws IllegalArgumentException unless the text is an HTTP or HTTPS URL */
    public Origins withPublicUrl(String url) {
        URI parsed = parse(url, "The public URL", "https://admin.example.com/pando/");
        String path = parsed.getRawPath().replaceFirst("/+$", "");
        return new Origins(Optional.of(URI.create(originOf(parsed) + path)), ofServices);
    }

    /** @throws IllegalArgumentException unless each text is an origin */
    public Origins withServiceOrigins(List<String> origins) {
        Set<String> all = new HashSet<>();
        for (String origin : origins) {
            URI parsed = parse(origin, "An allowed origin", "https://app.example.com");
            if (parsed.getRawPath().length() > 1) {
                throw new IllegalArgumentException(
                        "An origin has no path. Use " + originOf(parsed) + " instead of " + origin + ".");
            }
            all.add(originOf(parsed));
        }
        return new Origins(publicUrl, Set.copyOf(all));
    }

    private static URI parse(String text, String subject, String example) {
        String mistake = subject + " must look like " + example + ", but was '" + text + "'.";
        URI url;
        try {
            url = new URI(text.strip());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(mistake, e);
        }
        boolean isWeb = "http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme());
        if (!isWeb
                || url.getHost() == null
                || url.getUserInfo() != null
                || url.getQuery() != null
                || url.getFragment() != null) {
            throw new IllegalArgumentException(mistake);
        }
        return url;
    }

    /** Returns an origin as a browser writes it: in lower case, and without its scheme's usual port. */
    private static String originOf(URI url) {
        int usualPort = url.getScheme().equalsIgnoreCase("https") ? 443 : 80;
        String port = url.getPort() < 0 || url.getPort() == usualPort ? "" : ":" + url.getPort();
        return (url.getScheme() + "://" + url.getHost() + port).toLowerCase(Locale.ROOT);
    }

    boolean isPublicOrigin(String origin) {
        return publicUrl.isPresent() && originOf(publicUrl.get()).equalsIgnoreCase(origin);
    }

    boolean isPublicHost(String name) {
        return publicUrl.isPresent() && publicUrl.get().getHost().equals(name);
    }
}
