package dev.pando.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/**
 * Describes failed requests. The exceptions have no cause, because a provider or the JDK may quote credentials in
 * a message, and a log would print the cause's message.
 */
final class Failures {
    private final Location location;
    private final Credentials credentials;

    Failures(Location location, Credentials credentials) {
        this.location = location;
        this.credentials = credentials;
    }

    IOException translate(String action, String key, Exception failure) {
        if (Thread.currentThread().isInterrupted()) {
            return new InterruptedIOException(message(action, key, "The thread was interrupted."));
        }
        return switch (failure) {
            case NoSuchKeyException _ -> new NoSuchFileException(location.url(key));
            case AwsServiceException rejection -> of(action, key, describeRejection(rejection));
            default -> of(action, key, describeLocalFailure(failure));
        };
    }

    IOException of(String action, String key, String reason) {
        return new IOException(message(action, key, reason));
    }

    private String message(String action, String key, String reason) {
        return "Cannot " + action + " " + location.url(key) + ". " + credentials.redact(reason);
    }

    /** Returns S3's code for an error, or an empty string if the response had none. */
    static String code(AwsServiceException rejection) {
        AwsErrorDetails details = rejection.awsErrorDetails();
        return details == null ? "" : Objects.requireNonNullElse(details.errorCode(), "");
    }

    private String describeRejection(AwsServiceException rejection) {
        String code = code(rejection);
        if (code.equals("NoSuchBucket")) {
            return "The bucket " + location.bucket() + " does not exist. Create it, or correct the location.";
        }
        String response = "The response was HTTP " + rejection.statusCode();
        if (!code.isEmpty()) {
            response += " " + code + " (" + rejection.awsErrorDetails().errorMessage() + ")";
        }
        return response + "." + remedy(rejection.statusCode(), code);
    }

    private String remedy(int status, String code) {
        if (status == 301 || code.equals("AuthorizationHeaderMalformed")) {
            return " Check that AWS_REGION is the bucket's region.";
        }
        if (status == 401 || status == 403) {
            return " Check the credentials, and their rights to the bucket " + location.bucket() + ".";
        }
        if (status == 404 && code.isEmpty()) {
            return " Check the endpoint, and that the bucket " + location.bucket() + " exists.";
        }
        return "";
    }

    private static String describeLocalFailure(Exception failure) {
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException) {
                return "The connection failed (" + cause + "). Check the network, and AWS_REGION or AWS_ENDPOINT_URL.";
            }
        }
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }
}
