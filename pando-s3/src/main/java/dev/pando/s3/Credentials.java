package dev.pando.s3;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFileSupplier;

/** Loads credentials from the SDK's usual sources, and removes them from messages. Thread-safe. */
final class Credentials implements AwsCredentialsProvider, AutoCloseable {
    private static final String MISSING = "No AWS credentials could be loaded. Set AWS_ACCESS_KEY_ID and"
            + " AWS_SECRET_ACCESS_KEY, choose a profile with AWS_PROFILE, or give the pod, container or instance a"
            + " role. If one is set already, `aws sts get-caller-identity` shows what is wrong with it.";

    private final Duration timeout;
    private @Nullable DefaultCredentialsProvider sources;
    private @Nullable AwsCredentials current;

    /** The credentials before the last refresh, which a request in flight may still use. */
    private @Nullable AwsCredentials previous;

    Credentials(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return remember(new Watchdog(timeout).run(() -> sources().resolveCredentials()));
        } catch (IOException | RuntimeException e) {
            // The SDK's message is left out, because it quotes what the sources returned.
            throw SdkClientException.create(MISSING);
        }
    }

    private synchronized DefaultCredentialsProvider sources() {
        if (sources == null) {
            // This supplier reads the profile's files again when they change, so that keys can be rotated.
            sources = DefaultCredentialsProvider.builder()
                    .profileFile(ProfileFileSupplier.defaultSupplier())
                    .build();
        }
        return sources;
    }

    private synchronized AwsCredentials remember(AwsCredentials resolved) {
        if (!resolved.equals(current)) {
            previous = current;
            current = resolved;
        }
        return resolved;
    }

    /** Returns the text without any credentials. A provider may quote them in an error. */
    synchronized String redact(String text) {
        return redact(redact(text, current), previous);
    }

    private static String redact(String text, @Nullable AwsCredentials credentials) {
        if (credentials == null) {
            return text;
        }
        String redacted = text;
        if (credentials instanceof AwsSessionCredentials session) {
            redacted = redacted.replace(session.sessionToken(), "***");
        }
        return redacted.replace(credentials.secretAccessKey(), "***").replace(credentials.accessKeyId(), "***");
    }

    @Override
    public synchronized void close() {
        if (sources != null) {
            sources.close();
        }
    }
}
