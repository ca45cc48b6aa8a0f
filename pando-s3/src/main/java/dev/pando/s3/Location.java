package dev.pando.s3;

import java.net.URI;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The part of a bucket that holds an archive.
 *
 * @param prefix the start of every key. It is empty or ends in a slash, so that {@code shop} excludes {@code shop2}.
 */
record Location(String bucket, String prefix) {
    /** Is more lenient than Amazon's rules, because old buckets and other providers have other names. */
    private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

    /** Parses {@code s3://bucket/prefix}. No message quotes the URL, because a mistaken one may hold a secret. */
    static Location of(URI url) {
        String bucket = url.getRawAuthority();
        boolean hasBucket = bucket != null && BUCKET.matcher(bucket).matches();
        if (!hasBucket || url.getRawQuery() != null || url.getRawFragment() != null) {
            throw new IllegalArgumentException("An S3 location must have the form s3://bucket or s3://bucket/prefix."
                    + " To use another provider than Amazon, set AWS_ENDPOINT_URL.");
        }
        String path = url.getPath().endsWith("/") ? url.getPath() : url.getPath() + "/";
        if (path.contains("//") || path.contains("/./") || path.contains("/../")) {
            throw new IllegalArgumentException(
                    "The prefix of an S3 location must not have an empty segment, '.' or '..'.");
        }
        return new Location(Objects.requireNonNull(bucket), path.substring(1));
    }

    String key(String name) {
        return prefix + name;
    }

    /** Returns the start of all keys in a folder, or in the whole archive if the folder is empty. */
    String folderKey(String folder) {
        return folder.isEmpty() ? prefix : prefix + folder + "/";
    }

    String name(String key) {
        return key.substring(prefix.length());
    }

    String url(String key) {
        return "s3://" + bucket + "/" + key;
    }
}
