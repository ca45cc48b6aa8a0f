package dev.pando.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import dev.pando.service.Service;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs every curl command in the documentation with the real curl, and compares the response with the one shown. */
@Tag("slow")
@Tag("real-clock")
class DocumentationTest {
    private static final Path ROOT = Path.of("..");

    /** {@code KubernetesTest} runs this page's curl command, which needs the pods of the Spring example. */
    private static final String PAGE_WITH_PODS = "guide/spring-boot.md";

    private static final Service BANK = Bank.named("bank");
    private static final String TOKEN = "0123456789abcdef";

    /** A command, which may span lines inside quotes, and the block that follows it, if any. */
    private static final Pattern EXAMPLE =
            Pattern.compile("(?m)^(curl (?:'[^']*+'|[^'\\n]++)++)(?:\\n```\\n\\n```(json|text)\\n([^`]*)```)?");

    private static final Pattern ADDRESS = Pattern.compile("(https://)?(localhost|host1):(?:8080|8081)(/[^?' ]*)");
    private static final Pattern LEASE_TOKEN = Pattern.compile("\"token\": ?[0-9]+");
    private static final Pattern SESSION = Pattern.compile("[0-9a-f]{16}-[0-9]+");

    /** Matches values that vary between runs. */
    private static final Pattern VARYING = Pattern.compile("\"([0-9a-f]{32}|[0-9a-f]{16}-[0-9]+|[^\"]*:[0-9]{4,5}"
            + "|[0-9-]+T[0-9:.]+Z|[0-9]+m?s)\"|@[0-9a-f]{8}|[0-9]+");

    @TempDir
    private Path dir;

    private String session = "";

    /** The {@code token} field of the latest response that had one. */
    private String leaseToken = "";

    @Test
    void everyExampleGetsTheDocumentedResponse() throws IOException, InterruptedException {
        TestAuthority authority = new TestAuthority("authority");
        TestAuthority.Issued ann = authority.client();
        Files.writeString(dir.resolve("ca.crt"), authority.certificate());
        Files.writeString(dir.resolve("ann.crt"), ann.certificate());
        String key =
                Base64.getMimeEncoder().encodeToString(ann.keys().getPrivate().getEncoded());
        Files.writeString(
                dir.resolve("ann.key"), "-----BEGIN PRIVATE KEY-----\n" + key + "\n-----END PRIVATE KEY-----\n");
        Files.writeString(dir.resolve("token"), TOKEN + "\n");
        HttpOptions withTls = HttpServer.options().tls(authority.member().in(dir, "member", authority));
        int count = 0;
        try (ServedCluster ofLog = new ServedCluster(1, false);
                ServedCluster ofMap = new ServedCluster(1, true);
                RecipeServer recipes = new RecipeServer(RecipeServer.OPTIONS);
                Member ofBank = Bank.handlersOf(BANK)
                        .register(Raft.options())
                        .ephemeral()
                        .start(":0");
                HttpServer bank = HttpServer.start(ofBank, ":0", BANK);
                ServedHosts hosts = new ServedHosts(dir, 1, 4);
                HttpServer guarded = HttpServer.options().token(TOKEN).start(ofLog.member(0), ":0");
                HttpServer secure = withTls.start(ofLog.member(0), ":0")) {
            OpenApi api = OpenApi.of(ofLog.client(0));
            OpenApi apiOfHost = OpenApi.of(hosts.client(0));
            ShardedMap.groups("data", 4).forEach(shard -> hosts.create(shard, 0));
            try (PandoClient client = PandoClient.connect(hosts.host(0).address())) {
                client.groups().create("orders", 1);
            }
            for (Path page : pages()) {
                for (Matcher example = EXAMPLE.matcher(Files.readString(page)); example.find(); count++) {
                    Matcher address = ADDRESS.matcher(example.group(1));
                    assertThat(address.find())
                            .as(
                                    "%s calls localhost or host1, at port 8080 or (a host) 8081: %s",
                                    page, example.group(1))
                            .isTrue();
                    if (example.group(1).contains("client-team-b")) {
                        checkAsTeam(example.group(1), withTls);
                        continue;
                    }
                    if (address.group().contains(":8081")) {
                        check(example, address.group(3), hosts.server(0), apiOfHost);
                        continue;
                    }
                    if (address.group(3).startsWith("/services/bank/")) {
                        check(example, address.group(3), bank, api);
                        continue;
                    }
                    if (address.group(3).matches("/(locks|queues).*")) {
                        check(example, address.group(3), recipes.server, api);
                        continue;
                    }
                    HttpServer open =
                            (address.group(3).matches("/(map|keys|transaction|quota).*") ? ofMap : ofLog).server(0);
                    HttpServer remote = address.group(1) == null ? guarded : secure;
                    check(example, address.group(3), address.group(2).equals("host1") ? remote : open, api);
                }
            }
        }
        assertThat(count).as("examples that were found").isGreaterThanOrEqualTo(17);
    }

    /** The reference comes first, because its examples show the indexes of a new log. */
    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(
                            Stream.of(ROOT.resolve("docs/reference/http.md"), ROOT.resolve("README.md")),
                            docs.filter(file -> file.toString().endsWith(".md")).sorted())
                    .distinct()
                    .filter(page -> !page.endsWith(PAGE_WITH_PODS))
                    .toList();
        }
    }

    /** Runs an example of the security page, which reads a key from its team's map. */
    private void checkAsTeam(String command, HttpOptions withTls) throws IOException, InterruptedException {
        ServedMap first = new ServedMap("a-data");
        ServedMap second = new ServedMap("b-data");
        try (Member member = second.register(first.register(Raft.options()))
                        .ephemeral()
                        .start(":0");
                HttpServer server = withTls.maps(List.of(first, second)).start(member, ":0")) {
            checkRead(command, server, ReplicatedMap.of(member, "b-data"));
        }
    }

    private void checkRead(String example, HttpServer server, ReplicatedMap map)
            throws IOException, InterruptedException {
        map.put("colour", "blue".getBytes(UTF_8));
        String command = example.replace("$B/", "")
                .replace("client-team-b", "ann")
                .replaceAll("localhost:808[01]", server.address());
        assertThat(Curl.run(dir, command).output()).as(command).contains("blue");
    }

    private void check(Matcher example, String path, HttpServer server, OpenApi api)
            throws IOException, InterruptedException {
        String command = SESSION.matcher(example.group(1))
                .replaceAll(session)
                .replaceAll(LEASE_TOKEN.pattern(), leaseToken)
                .replaceAll("(localhost|host1):808[01]", server.address())
                .replace("/etc/pando/token", "token");
        Curl curl = Curl.run(dir, command);
        int status = path.matches(".*/(renew|release)") ? 204 : 200;
        assertThat(curl.status()).as("%s: %s", command, curl.output()).isEqualTo(status);
        Matcher granted = LEASE_TOKEN.matcher(curl.output());
        leaseToken = granted.find() ? granted.group() : leaseToken;
        Matcher opened = SESSION.matcher(curl.output());
        session = opened.find() ? opened.group() : session;
        if (status == 200 && curl.contentType().contains("json")) {
            String described = path.replaceAll("/groups/[^/]+", "/groups/{group}")
                    .replaceAll("^/(locks|queues|counters)/[^/]+", "/$1/{name}")
                    .replaceAll("/map/.+", "/map/{key}")
                    .replaceAll("/sessions/.+", "/sessions/{session}");
            String schema = api.schemaOf(methodOf(command), described, curl.contentType());
            assertThat(curl.output().lines().filter(line -> !schema.isEmpty()))
                    .allSatisfy(line -> assertThat(api.violations(schema, Client.json(line)))
                            .as(command)
                            .isEmpty());
        }
        String shown = example.group(3);
        if ("json".equals(example.group(2))) {
            assertThat(shapes(curl.output())).as(command).isEqualTo(shapes(shown));
        } else if (shown != null) {
            assertThat(shape(withoutOtherHeaders(curl.output(), shown)).strip())
                    .as(command)
                    .isEqualTo(shape(shown).strip());
        }
    }

    private static String methodOf(String command) {
        Matcher explicit = Pattern.compile("-X (\\w+)").matcher(command);
        if (explicit.find()) {
            return explicit.group(1).toLowerCase(Locale.ROOT);
        }
        return command.contains("--json") || command.contains("--data") ? "post" : "get";
    }

    /** Removes the response headers that the documentation leaves out. */
    private static String withoutOtherHeaders(String output, String shown) {
        return Pattern.compile("(?m)^([A-Z][\\w-]*:) .*\r\n")
                .matcher(output)
                .replaceAll(header -> shown.contains(header.group(1)) ? "$0" : "")
                .replace("\r\n", "\n");
    }

    /** Returns the shape of each JSON object, ignoring the whitespace between objects. */
    private static List<String> shapes(String json) throws IOException {
        List<String> shapes = new ArrayList<>();
        try (var objects = new com.fasterxml.jackson.databind.ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(json)) {
            while (objects.hasNext()) {
                shapes.add(shape(objects.next().toString()));
            }
        }
        return shapes;
    }

    private static String shape(String text) {
        return VARYING.matcher(text).replaceAll("…");
    }
}
