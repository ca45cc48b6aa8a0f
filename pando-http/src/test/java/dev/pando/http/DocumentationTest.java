package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What {@code docs/reference/http.md} shows is what servers answer. */
class DocumentationTest {
    private static final Pattern EXAMPLE =
            Pattern.compile("```sh\\n(curl [^`]+)\\n```\\n\\n```(json|text)\\n([^`]*)```", Pattern.DOTALL);

    /** What is different each time. */
    private static final Pattern SESSION = Pattern.compile("[0-9a-f]{16}-[0-9]+");

    private static final Pattern VARYING =
            Pattern.compile("\"([0-9a-f]{32}|[0-9a-f]{16}-[0-9]+|[^\"]*:[0-9]{4,5}|[0-9-]+T[0-9:.]+Z)\"|[0-9]+");

    @Test
    void everyExampleRunsAndIsAnsweredAsItSays() throws IOException {
        String text = Files.readString(Path.of("..", "docs", "reference", "http.md"));
        Map<String, String> wrong = new TreeMap<>();
        int count = 0;
        try (ServedCluster ofLog = new ServedCluster(1, false);
                ServedCluster ofMap = new ServedCluster(1, true)) {
            String session = "";
            for (Matcher example = EXAMPLE.matcher(text); example.find(); count++) {
                String command = SESSION.matcher(example.group(1)).replaceAll(session);
                CurlExample curl = CurlExample.parse(command);
                Client client = (curl.path().startsWith("/map") ? ofMap : ofLog).client(0);
                String answer = run(client, curl);
                Matcher opened = SESSION.matcher(answer);
                session = opened.find() ? opened.group() : session;
                String shown = example.group(3);
                boolean isAlike = example.group(2).equals("json")
                        ? shapes(answer).equals(shapes(shown))
                        : shape(answer).equals(shape(shown));
                if (!isAlike) {
                    wrong.put(example.group(1), answer);
                }
            }
        }

        assertThat(wrong).isEmpty();
        assertThat(count).as("examples that were found").isEqualTo(14);
    }

    private static String run(Client client, CurlExample curl) {
        String[] headers = curl.headers().toArray(String[]::new);
        if (curl.headers().contains(Exchange.EVENTS)) {
            try (Client.Stream stream = client.follow(curl.path())) {
                return stream.line() + "\n" + stream.line() + "\n" + stream.line() + "\n";
            }
        }
        Client.Answer answer = client.send(curl.method(), curl.path(), curl.body(), headers);
        assertThat(answer.status()).as(curl + ": " + answer.text()).isEqualTo(200);
        if (answer.header("Content-Type").equals(Exchange.BYTES)) {
            return "HTTP/1.1 200 OK\nContent-Type: " + Exchange.BYTES + "\nETag: " + answer.header("ETag") + "\n\n"
                    + answer.text() + "\n";
        }
        OpenApi api = OpenApi.of(client);
        String path = curl.path().replaceAll("\\?.*", "").replaceAll("(/sessions|/map)/.*", "$1/{x}");
        String schema = api.schemaOf(
                curl.method().toLowerCase(java.util.Locale.ROOT),
                path.replace("/map/{x}", "/map/{key}").replace("/sessions/{x}", "/sessions/{session}"),
                answer.header("Content-Type"));
        for (JsonNode object : answer.lines()) {
            assertThat(schema.isEmpty() ? List.of() : api.violations(schema, object))
                    .as(curl + ": " + object)
                    .isEmpty();
        }
        return answer.text();
    }

    /** Of each object, whatever is between them. */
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
