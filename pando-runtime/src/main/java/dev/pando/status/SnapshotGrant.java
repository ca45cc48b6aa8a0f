package dev.pando.status;

import dev.pando.core.membership.MemberId;

/**
 * A leader's permission for one member to take a snapshot that blocks its commands.
 *
 * @param dueIndex identifies the member's request, so that an outdated report cannot start a later snapshot
 */
public record SnapshotGrant(MemberId member, long dueIndex) {}
