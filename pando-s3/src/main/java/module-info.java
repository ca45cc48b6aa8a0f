/** Keeps an archive in Amazon S3 or a compatible store. Pando finds this module as a service, so it exports nothing. */
@SuppressWarnings({"module", "requires-automatic"}) // the name ends in a digit, and the SDK has automatic modules
module dev.pando.s3 {
    requires static org.jspecify;
    requires dev.pando;
    requires java.xml; // for the SDK, whose automatic modules cannot require it
    requires software.amazon.awssdk.auth;
    requires software.amazon.awssdk.awscore;
    requires software.amazon.awssdk.core;
    requires software.amazon.awssdk.http;
    requires software.amazon.awssdk.http.urlconnection;
    requires software.amazon.awssdk.identity.spi;
    requires software.amazon.awssdk.profiles;
    requires software.amazon.awssdk.regions;
    requires software.amazon.awssdk.retries;
    requires software.amazon.awssdk.retries.api;
    requires software.amazon.awssdk.services.s3;
    requires software.amazon.awssdk.utils;

    provides dev.pando.ArchiveStore.Provider with
            dev.pando.s3.S3Provider;
}
