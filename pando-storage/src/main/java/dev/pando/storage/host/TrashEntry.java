package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;

/**
 * A replica in a host's {@link Trash}.
 *
 * @param number the replica's number on its host
 * @param cluster {@link ClusterId#UNKNOWN} if the replica's identity cannot be read
 * @param reason why the replica was moved to the trash
 * @param trashedAtMs when it was moved, in milliseconds since the epoch
 * @param expiresAtMs when it will be deleted if the host keeps running and has disk space, likewise
 * @param bytes the size of its files
 */
public record TrashEntry(
        long number, String group, ClusterId cluster, String reason, long trashedAtMs, long expiresAtMs, long bytes) {}
