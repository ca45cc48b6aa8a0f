/** The {@link dev.pando.ArchiveStore} for {@code s3://} locations, on the AWS SDK. Start with {@code S3Store}. */
@NullMarked
package dev.pando.s3;

import org.jspecify.annotations.NullMarked;
