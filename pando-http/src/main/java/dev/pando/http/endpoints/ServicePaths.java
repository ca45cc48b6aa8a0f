package dev.pando.http.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.service.tools.JsonService;
import java.net.URLEncoder;

/** The paths of a service's commands and queries. Stateless. */
final class ServicePaths {
    /** Matches the commands that no served service declares. */
    static final String ANY_COMMAND = "/services/{service}/commands/{command}";

    static final String ANY_QUERY = "/services/{service}/queries/{query}";

    private ServicePaths() {}

    static String of(JsonService service, JsonService.Request request) {
        String kind = request.kind() == JsonService.Kind.COMMAND ? "/commands/" : "/queries/";
        return "/services/" + segment(service.name()) + kind + segment(request.name());
    }

    private static String segment(String name) {
        return URLEncoder.encode(name, UTF_8).replace("+", "%20");
    }
}
