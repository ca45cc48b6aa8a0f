package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Member;
import dev.pando.Raft;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Validates real requests and responses of {@link Shipping} against the server's document. */
@Tag("real-clock")
@Tag("extended")
final class ServiceOpenApiTest {
    private static final String PARCEL = """
            {'parcel': {
              'id': '123e4567-e89b-12d3-a456-426614174000',
              'items': [{'name': 'pot', 'price': 12.50, 'parts': [{'name': 'lid', 'price': 1, 'parts': []}]}],
              'extras': {'spare': []}, 'fees': {'EXPRESS': 5}, 'labels': ['up'], 'stops': ['Oslo', null],
              'speed': 'EXPRESS', 'sentAt': '2027-01-02T03:04:05.006Z', 'due': '2027-01-09', 'keptFor': 'PT48H',
              'isFragile': true, 'barcode': '/wA=', %s}}""";

    private final Member member =
            Shipping.HANDLERS.register(Raft.options()).ephemeral().start(":0");
    private final HttpServer server = HttpServer.start(member, ":0", Shipping.SERVICE);
    private final Client client = new Client(server);
    private final OpenApi api = OpenApi.of(client);

    @AfterEach
    void close() {
        server.close();
        member.close();
    }

    /** Sends JSON that has single quotes in place of double ones. */
    private Client.Response assertDocumented(String request, String singleQuoted, int status) {
        String path = "/services/shipping/" + request;
        String body = singleQuoted.replace('\'', '"');
        JsonNode operation = api.document().path("paths").path(path).path("post");

        Client.Response response = client.postJson(path, body);

        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(api.violations(schemaOf(operation.path("requestBody")), Client.json(body)))
                .as(body)
                .isEmpty();
        JsonNode documented = operation.required("responses").required(String.valueOf(status));
        if (status != 204) {
            assertThat(api.violations(schemaOf(documented), response.json()))
                    .as(response.text())
                    .isEmpty();
        }
        return response;
    }

    private static JsonNode schemaOf(JsonNode message) {
        return message.required("content").elements().next().required("schema");
    }

    @Test
    void resultsMatchTheirSchemasWithAndWithoutOptionalComponents() {
        List<String> variants = List.of(
                "'to': {'@type': 'Locker', 'number': 7}",
                "'to': {'@type': 'Home', 'street': 'High Street'}, 'note': null, 'grams': null, 'returnTo': null",
                """
                'to': {'@type': 'Counter'}, 'returnTo': {'@type': 'Home', 'street': 'High Street', 'floor': 2},
                'returnSpeed': 'STANDARD', 'gift': {'name': 'card', 'price': 1, 'parts': []}, 'note': '', 'grams': 9""");
        for (String variant : variants) {
            String number = assertDocumented("commands/send", PARCEL.formatted(variant), 200)
                    .text();
            for (String query : List.of("find", "fees", "route", "label")) {
                assertDocumented("queries/" + query, "{'number': " + number + "}", 200);
            }
        }

        assertThat(assertDocumented("queries/all", "{}", 200).json()).hasSize(3);
        assertDocumented("commands/clear", "{}", 204);
        assertThat(assertDocumented("queries/find", "{'number': 1}", 200).text())
                .isEqualTo("null");
    }

    @Test
    void resultOfBytesIsDescribedAsText() {
        JsonNode label = api.document().at("/paths/~1services~1shipping~1queries~1label/post/responses/200");

        assertThat(schemaOf(label))
                .isEqualTo(Client.json("{\"type\": \"string\", \"description\": \"Bytes in Base64.\"}"));
    }

    @Test
    void errorWithANullFieldMatchesItsSchema() {
        JsonNode fields =
                assertDocumented("queries/route", "{'number': 1}", 409).json().path("fields");

        assertThat(fields).isEqualTo(Client.json("{\"number\": 1, \"hint\": null}"));
        assertThat(api.violations("ShippingUnknownFields", fields)).isEmpty();
    }
}
