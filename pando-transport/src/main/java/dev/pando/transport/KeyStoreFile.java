package dev.pando.transport;

import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A PKCS #12 or JKS file that serves as the key store or the trust store of {@link TlsOptions}. The format is detected
 * from the content.
 *
 * @param path the file
 * @param password returns the store's password, or an empty array if it has none. Called whenever the store is loaded,
 *     so the password may change with the file
 * @param alias the alias of the private key; null if the key store has only one. Ignored for a trust store
 * @param keyPassword returns the private key's password; null if that is the store's. Ignored for a trust store
 * @apiNote Application API.
 */
public record KeyStoreFile(
        Path path,
        Supplier<char[]> password,
        @Nullable String alias,
        @Nullable Supplier<char[]> keyPassword) {

    public KeyStoreFile {
        Objects.requireNonNull(path, "path");
        Objects.requireNonNull(password, "password");
    }

    /** Returns a store with a fixed password, which is copied. An empty array means that the store has none. */
    public static KeyStoreFile of(Path path, char[] password) {
        return new KeyStoreFile(path, fixed(password), null, null);
    }

    /** Returns a copy that uses the private key with this alias, for a key store that has several. */
    public KeyStoreFile alias(String name) {
        return new KeyStoreFile(path, password, Objects.requireNonNull(name, "name"), keyPassword);
    }

    /** Returns a copy for a private key whose password differs from the store's. The password is copied. */
    public KeyStoreFile keyPassword(char[] value) {
        return new KeyStoreFile(path, password, alias, fixed(value));
    }

    private static Supplier<char[]> fixed(char[] password) {
        char[] copy = Objects.requireNonNull(password, "password").clone();
        return copy::clone;
    }

    /** Returns the path and the alias, never a password. */
    @Override
    public String toString() {
        return alias == null ? path.toString() : path + " (alias " + alias + ")";
    }
}
