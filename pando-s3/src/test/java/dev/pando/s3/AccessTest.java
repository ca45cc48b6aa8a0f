package dev.pando.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.testsupport.ReservedPorts;
import dev.pando.testsupport.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.regions.Region;

final class AccessTest extends StoreFixture {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @Test
    void missingBucketIsNamedByEveryCall() {
        store = open("absent/shop");

        assertThat(failuresOfAllCalls())
                .allSatisfy(failure -> assertThat(failure)
                        .isExactlyInstanceOf(IOException.class)
                        .hasMessageContaining("bucket absent"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"aws.accessKeyId", "aws.secretAccessKey"})
    void wrongCredentialsAreDeniedAndNotShown(String property) {
        properties.set(property, "mistaken-key");

        assertThat(failuresOfAllCalls())
                .allSatisfy(failure -> assertThat(failure)
                        .isExactlyInstanceOf(IOException.class)
                        .hasNoCause()
                        .hasMessageContainingAll("HTTP 403", "Check the credentials")
                        .hasMessageNotContainingAny("mistaken-key", SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY));
    }

    @Test
    void credentialsThatAProviderQuotesAreRemoved() {
        properties.set("aws.sessionToken", "the-token");
        String error = "<Error><Code>InvalidToken</Code><Message>%s %s the-token</Message></Error>"
                .formatted(SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY);
        proxy.inject("", 1, exchange -> exchange.respond(400, error));

        assertThatIOException()
                .isThrownBy(() -> store.list(""))
                .withMessageEndingWith("InvalidToken (*** *** ***).")
                .withNoCause();
    }

    @Test
    void missingCredentialsFailOnUseUntilTheyAreThere() throws IOException {
        properties.clearCredentials();
        assertThatIOException().isThrownBy(() -> store.list("")).withMessageContaining("Set AWS_ACCESS_KEY_ID");
        assertThat(proxy.requests("")).isEmpty();

        properties.set("aws.accessKeyId", SeaweedFs.ACCESS_KEY);
        properties.set("aws.secretAccessKey", SeaweedFs.SECRET_KEY);
        assertThat(store.list("")).isEmpty();
    }

    @Test
    void missingRegionHasADefaultOnlyWithACustomEndpoint() {
        assertThat(Clients.region(true)).isEqualTo(Region.US_EAST_1);
        assertThatThrownBy(() -> Clients.region(false)).hasMessageContaining("Set AWS_REGION");
    }

    @Test
    void profileProvidesCredentialsAndRegion(@TempDir Path directory) throws IOException {
        properties.clearCredentials();
        properties.set("aws.configFile", Files.writeString(directory.resolve("config"), """
                [default]
                region = eu-west-1
                aws_access_key_id = %s
                aws_secret_access_key = %s
                """.formatted(
                        SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY)));

        assertThat(store.list("")).isEmpty();
        assertThat(proxy.requests("/eu-west-1/s3/")).hasSize(1);
    }

    @Test
    void webIdentityProvidesCredentials(@TempDir Path directory) throws IOException {
        properties.clearCredentials();
        properties.set("aws.region", "eu-west-1");
        properties.set("aws.roleArn", "arn:aws:iam::123456789012:role/pando");
        properties.set("aws.webIdentityTokenFile", Files.writeString(directory.resolve("token"), "token"));
        proxy.inject("^POST / ", 1, exchange -> exchange.respond(200, """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>role-key</AccessKeyId><SecretAccessKey>role-secret</SecretAccessKey>
                <SessionToken>role-token</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"""));
        proxy.inject("Credential=role-key/", 1, exchange -> exchange.respond(200, "content"));

        assertThat(read("a/object")).asString(UTF_8).isEqualTo("content");
    }

    @Test
    void persistentServerErrorFailsAfterThreeAttempts() {
        proxy.inject("", FaultyProxy.ALWAYS, FaultyProxy.error(503, "SlowDown"));

        assertThatIOException().isThrownBy(() -> put("a/object", 1)).withMessageContaining("HTTP 503 SlowDown");
        assertThat(proxy.requests("")).hasSize(3);
    }

    @Test
    void unreachableEndpointFails() {
        properties.set("aws.endpointUrl", "http://" + ports.address());

        assertThatIOException().isThrownBy(() -> store.list("")).withMessageContaining("ConnectException");
    }

    @Test
    void unresponsiveEndpointFails() {
        store = open(BUCKET, SHORT);
        proxy.inject("", FaultyProxy.ALWAYS, _ -> FaultyProxy.hang());

        assertThatThrownBy(() -> store.list(""))
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContaining("No progress");
    }

    @Test
    void closedStoreSendsNothing() throws IOException {
        store.close();

        assertThatIOException().isThrownBy(() -> store.list("")).withMessageContaining("closed");
        assertThat(proxy.requests("")).isEmpty();
    }

    /** Contacts the server itself, which rejects an upload before it has read the body. */
    private List<Throwable> failuresOfAllCalls() {
        bypassProxy();
        return Arrays.asList(
                catchThrowable(() -> store.list("")),
                catchThrowable(() -> read("a/object")),
                catchThrowable(() -> store.delete(List.of("a/object"))),
                catchThrowable(() -> put("a/object", 100)),
                catchThrowable(() -> put("a/object", 8 << 20)),
                catchThrowable(() -> put("a/object", PART_BYTES + 1)));
    }
}
