package dev.pando.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.Tables;
import dev.pando.testsupport.Sweep;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the responses of generated records against {@code /openapi.json}, with an independent validator. */
@Tag("real-clock")
@Tag("extended")
final class ServiceSchemasTest {
    private static final int RECORDS = 40;

    static int[] seeds() {
        return Sweep.seeds(30, 3);
    }

    private static Service serviceWithMapper(int seed) {
        return switch (seed % 3) {
            case 0 -> Service.named("s");
            case 1 ->
                Service.named(
                        "s",
                        new ObjectMapper()
                                .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS));
            default ->
                Service.named(
                        "s",
                        new ObjectMapper()
                                .registerModule(
                                        new SimpleModule().addSerializer(Long.class, ToStringSerializer.instance))
                                .enable(SerializationFeature.WRITE_ENUMS_USING_INDEX));
        };
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @SuppressWarnings("unchecked") // the generated queries have no static type
    void eachResponseMatchesItsSchemaAndIsAcceptedBack(int seed, @TempDir Path dir) throws Exception {
        List<?> samples = new GeneratedRecords(seed).queries(RECORDS, dir);
        Service service = serviceWithMapper(seed);
        for (int i = 0; i < RECORDS; i++) {
            service = service.query(
                    "echo" + i, (Class<Query<Object>>) samples.get(i).getClass());
        }
        Handlers<?, ?> handlers = service.transactional(Tables.onHeap());
        for (Object sample : samples) {
            handlers = handlers.onQuery((Class<Query<Object>>) sample.getClass(), (tx, query) -> componentOf(query));
        }

        try (Member member = handlers.register(Raft.options()).ephemeral().start(":0");
                HttpServer server = HttpServer.start(member, ":0", service)) {
            Client client = new Client(server);
            OpenApi api = OpenApi.of(client);
            for (int i = 0; i < RECORDS; i++) {
                byte[] frame = service.queryType().queries().encode((Query<?>) samples.get(i));
                String json = new String(frame, UTF_8).replaceFirst("^[^{]*", ""); // drops what precedes the JSON
                check(client, api, "/services/s/queries/echo" + i, json);
            }
        }
    }

    private static Object componentOf(Object query) throws ReflectiveOperationException {
        Method accessor = query.getClass().getRecordComponents()[0].getAccessor();
        accessor.setAccessible(true);
        return accessor.invoke(query);
    }

    /** Sends a query that returns its argument. The response must match the schemas, and work as the next argument. */
    private static void check(Client client, OpenApi api, String path, String request) {
        JsonNode operation = api.document().path("paths").path(path).path("post");
        Client.Response response = client.postJson(path, request);
        assertThat(response.status()).as("%s gave %s", request, response.text()).isEqualTo(200);
        String echoed = "{\"value\":" + response.text() + "}";

        assertThat(api.violations(operation.at("/responses/200/content/application~1json/schema"), response.json()))
                .as(response.text())
                .isEmpty();
        assertThat(api.violations(operation.at("/requestBody/content/application~1json/schema"), Client.json(echoed)))
                .as(echoed)
                .isEmpty();
        assertThat(client.postJson(path, echoed).text()).isEqualTo(response.text());
        assertThat(api.document().path("components").toString())
                .as("a part without a schema")
                .doesNotContainPattern("(?i)(my_?part_?|named-)\\d\":\\{}");
    }
}
