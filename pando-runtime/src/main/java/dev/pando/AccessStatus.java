package dev.pando;

import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The access policy that one member or host uses. Each server decides by its own policy, so all should report the same
 * mode and hash.
 *
 * @param hash 12 hexadecimal digits that identify the statements of the access file; empty without one
 * @param problem why the file's present content is not in use; empty if it is
 * @param denials the requests denied since the server started, including those that {@link Mode#AUDIT} only logs
 * @param certificateProblem says that the policy denies this server's own certificate, or that of a server which it is
 *     trying to reach; otherwise empty
 * @param certificateExpiry when the first certificate expires in the chain from this server's own to its root CA; empty
 *     without TLS files. {@link #equals} ignores it
 * @apiNote Application API.
 */
public record AccessStatus(
        Mode mode,
        String hash,
        String problem,
        long denials,
        String certificateProblem,
        Optional<Instant> certificateExpiry) {
    /** The status of a server that has no policy. */
    public static final AccessStatus OFF = new AccessStatus(Mode.OFF, "", "", 0);

    /** Creates a status that says nothing about certificates. */
    public AccessStatus(Mode mode, String hash, String problem, long denials) {
        this(mode, hash, problem, denials, "", Optional.empty());
    }

    /** Returns whether the server denies what its policy does not grant. It does not in {@link Mode#AUDIT}. */
    public boolean isEnforcing() {
        return mode == Mode.ENFORCE || mode == Mode.CUSTOM;
    }

    /** Ignores the expiry, so that a server without a policy equals {@link #OFF} whatever its certificate. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AccessStatus that
                && mode == that.mode
                && Objects.equals(hash, that.hash)
                && Objects.equals(problem, that.problem)
                && denials == that.denials
                && Objects.equals(certificateProblem, that.certificateProblem);
    }

    @Override
    public int hashCode() {
        return Objects.hash(mode, hash, problem, denials, certificateProblem);
    }

    /** How a server decides. */
    public enum Mode {
        /** The server has no policy. Every authenticated caller has all rights. */
        OFF,
        /** The server logs the requests that its access file does not grant, and allows them. */
        AUDIT,
        /** The server denies the requests that its access file does not grant. */
        ENFORCE,
        /** The application's {@link Authorizer} decides. */
        CUSTOM;

        /** Returns the name in lower case, as in JSON and the audit log. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
