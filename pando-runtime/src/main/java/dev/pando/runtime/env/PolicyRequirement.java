package dev.pando.runtime.env;

import dev.pando.AccessStatus;
import dev.pando.storage.store.Notices;

/**
 * A server without an access policy gives every client all rights, and clients fail over to it by themselves. A server
 * whose options omit the policy must therefore not take the place of one that enforced it, nor join such servers. This
 * class has the terms that those checks share. Stateless.
 */
public final class PolicyRequirement {
    public static final String REMEDY = "Start it with accessFile() (--access-file) or authorizer(). To give every"
            + " client all rights instead, start it once with allowNoPolicy() (--allow-no-policy).";

    private PolicyRequirement() {}

    /** Audit mode does not count, so that an operator can back out of a first policy. */
    public static boolean enforces(AccessStatus server) {
        return server.isEnforcing();
    }

    /** Returns whether a server has no policy, and its options do not declare that to be intended. */
    public static boolean isOmitted(AccessStatus server, NodeOptions options) {
        return server.mode() == AccessStatus.Mode.OFF && !options.allowsNoPolicy();
    }

    /**
     * Warns that a restore may have opened protected data, because a backup by release 0.7 or older does not record
     * whether its cluster had a policy. A server without TLS rarely has a policy to forget.
     */
    public static void warnOfOpenRestore(AccessStatus server, NodeOptions options, Notices log) {
        if (options.tls() != null && isOmitted(server, options)) {
            log.warn("This server has no access policy, so every client with a trusted certificate has all rights. If"
                    + " that is not intended, restart every server with accessFile() (--access-file) or authorizer().");
        }
    }
}
