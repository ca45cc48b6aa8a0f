package dev.pando.transport.tls;

import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.Security;

/** Explains failures on a Java runtime without elliptic curves, which are outside {@code java.base} before Java 22. */
final class RuntimeAlgorithms {
    private RuntimeAlgorithms() {}

    /** Rejects a certificate's key if no security provider supports its type. */
    static void require(Path file, PublicKey key) throws UnusableFileException {
        try {
            var unused = KeyFactory.getInstance(key.getAlgorithm());
        } catch (NoSuchAlgorithmException e) {
            throw new UnusableFileException(
                    "No security provider supports the " + key.getAlgorithm() + " key in " + file + hint() + ".", e);
        }
    }

    /** Returns a clause to append to an error message, or an empty string if elliptic curves are supported. */
    static String hint() {
        if (Security.getProviders("KeyFactory.EC") != null) {
            return "";
        }
        return "; this Java runtime lacks elliptic curves, so add the JDK module jdk.crypto.ec to it";
    }
}
