package dev.pando.s3;

import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;

/** Configures the SDK's client so that it works with Amazon S3 and with compatible providers. */
final class Clients {
    private Clients() {}

    /** Returns a new client. To find the region, it may contact the instance's metadata service. */
    static S3Client create(AwsCredentialsProvider credentials, SdkHttpClient http) {
        boolean hasCustomEndpoint = hasCustomEndpoint(http);
        return S3Client.builder()
                .httpClient(http)
                .credentialsProvider(credentials)
                .region(region(hasCustomEndpoint))
                .forcePathStyle(hasCustomEndpoint)
                // Several providers reject the SDK's default, a CRC32 in the trailer of a chunked body. Uploads
                // have a Content-MD5 header instead, and the plugin adds one to deletions.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .addPlugin(LegacyMd5Plugin.create())
                .overrideConfiguration(
                        client -> client.retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(Timeouts.ATTEMPTS)
                                .build()))
                .build();
    }

    /** The SDK has many sources for an endpoint, and only a finished client shows whether one of them is set. */
    private static boolean hasCustomEndpoint(SdkHttpClient http) {
        try (S3Client probe =
                S3Client.builder().httpClient(http).region(Region.US_EAST_1).build()) {
            return probe.serviceClientConfiguration().endpointOverride().isPresent();
        }
    }

    /** Returns the configured region. With a custom endpoint, the default is the one that most providers accept. */
    static Region region(boolean hasCustomEndpoint) {
        AwsRegionProviderChain sources = hasCustomEndpoint
                ? new AwsRegionProviderChain(
                        new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(), () -> Region.US_EAST_1)
                : new DefaultAwsRegionProviderChain();
        try {
            return sources.getRegion();
        } catch (SdkClientException e) {
            throw SdkClientException.create("No AWS region is configured. Set AWS_REGION to the bucket's region, or"
                    + " set AWS_ENDPOINT_URL to use another provider than Amazon.");
        }
    }
}
