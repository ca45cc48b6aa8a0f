package dev.pando.access;

import java.util.Locale;

/**
 * The policy that a server uses now.
 *
 * @param hash the {@link Policy#hash}; empty without an access file
 * @param problem why the file's present content is not in use; empty if it is
 */
public record AccessState(Mode mode, String hash, String problem) {
    /** How the server decides. */
    public enum Mode {
        /** The server has no policy, so every authenticated caller has all rights. */
        OFF,
        AUDIT,
        ENFORCE,
        /** The application's authorizer decides. */
        CUSTOM;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
