package dev.pando.transport.tls;

import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.internal.Failures;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A PKCS #12 or JKS file, as a key store or a trust store.
 *
 * @param type the JDK's name for the format
 * @param content the file's bytes, from a single read
 */
record StoreContent(KeyStoreFile file, String type, ByteBuffer content) {
    private static final String PKCS12 = "PKCS12";
    private static final int JKS_MAGIC = 0xfeedfeed;
    private static final byte[] PKCS12_VERSION = {2, 1, 3};

    static StoreContent read(KeyStoreFile file) throws UnusableFileException {
        byte[] bytes = FileBytes.read(file.path(), "key store");
        String type = typeOf(bytes);
        if (type != null) {
            return new StoreContent(file, type, ByteBuffer.wrap(bytes));
        }
        if (new String(bytes, StandardCharsets.ISO_8859_1).contains("-----BEGIN ")) {
            throw new UnusableFileException(file.path() + " is a PEM file, not a PKCS #12 or JKS store: give it as the"
                    + " certificate, key or authorities (--tls-cert, --tls-key, --tls-ca).");
        }
        throw new UnusableFileException(file.path() + (bytes.length == 0 ? " is empty, and so" : " is")
                + " not a PKCS #12 or JKS store: check it with `keytool -list`.");
    }

    /** Returns the JDK's name for the store format that the bytes begin with, or null if there is none. */
    static @Nullable String typeOf(byte[] bytes) {
        if (bytes.length < 16) {
            return null;
        }
        if (ByteBuffer.wrap(bytes).getInt() == JKS_MAGIC) {
            return "JKS";
        }
        // RFC 7292: a SEQUENCE whose first element is the version. Its length may take several bytes.
        int version = 2 + (bytes[1] < 0 ? bytes[1] & 0x07 : 0);
        return bytes[0] == Der.SEQUENCE && Arrays.equals(bytes, version, version + 3, PKCS12_VERSION, 0, 3)
                ? PKCS12
                : null;
    }

    /** Returns the private key that the alias selects, with its certificate chain. */
    SingleKeyManager ownKey() throws UnusableFileException {
        char[] password = password(file.password());
        try {
            KeyStore store = load(password);
            if (store == null) {
                throw wrongPassword(password, "--tls-keystore-password-file");
            }
            String alias = alias(store);
            Certificate[] certificates = store.getCertificateChain(alias);
            if (certificates == null || certificates.length == 0) {
                throw new UnusableFileException("The key '" + alias + "' in " + file.path()
                        + " has no certificate: export the key and its certificate together.");
            }
            List<X509Certificate> chain =
                    Arrays.stream(certificates).map(X509Certificate.class::cast).toList();
            PrivateKey key = key(store, alias, password);
            PrivateKeys.checkPair(file.path(), key, chain.get(0).getPublicKey());
            return new SingleKeyManager(chain, key);
        } catch (GeneralSecurityException | IOException e) {
            throw unreadable(e);
        }
    }

    private String alias(KeyStore store) throws KeyStoreException, UnusableFileException {
        List<String> keys = aliases(store, KeyStore.PrivateKeyEntry.class);
        String alias = file.alias();
        if (keys.isEmpty()) {
            throw new UnusableFileException(file.path() + " contains no private key with a certificate: check whether"
                    + " the key store and the trust store are swapped.");
        }
        if (alias == null && keys.size() > 1) {
            throw new UnusableFileException(file.path() + " contains several private keys, " + keys
                    + ": choose one by its alias (--tls-key-alias).");
        }
        if (alias != null && !store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
            throw new UnusableFileException(file.path() + " contains no private key with the alias '" + alias
                    + "': choose one of " + keys + ".");
        }
        return alias == null ? keys.get(0) : alias;
    }

    private PrivateKey key(KeyStore store, String alias, char[] storePassword)
            throws GeneralSecurityException, UnusableFileException {
        Supplier<char[]> keyPassword = file.keyPassword();
        try {
            return (PrivateKey) store.getKey(alias, keyPassword == null ? storePassword : password(keyPassword));
        } catch (UnrecoverableKeyException e) {
            throw new UnusableFileException(
                    "The key '" + alias + "' in " + file.path()
                            + (keyPassword == null
                                    ? " has a password that differs from the store's: give the key password"
                                    : " can't be decrypted: check the key password")
                            + " (--tls-key-password-file).",
                    e);
        }
    }

    /** Returns the trusted certificate entries; at least one. The certificates of private keys are not trusted. */
    List<X509Certificate> trusted() throws UnusableFileException {
        char[] password = password(file.password());
        List<X509Certificate> trusted = new ArrayList<>();
        try {
            KeyStore store = load(password);
            boolean isLocked = store == null;
            if (isLocked && password.length == 0) {
                store = load(null); // as for the JDK's own trust store, unencrypted certificates need no password
            }
            if (store != null) {
                for (String alias : aliases(store, KeyStore.TrustedCertificateEntry.class)) {
                    trusted.add((X509Certificate) store.getCertificate(alias));
                }
            }
            if (trusted.isEmpty() && isLocked) {
                throw wrongPassword(password, "--tls-truststore-password-file");
            }
        } catch (GeneralSecurityException | IOException e) {
            throw unreadable(e);
        }
        if (trusted.isEmpty()) {
            throw new UnusableFileException(file.path() + " contains no trusted certificate entry; Java ignores the"
                    + " certificates that `openssl pkcs12 -export -nokeys` writes. Add the CA with `keytool"
                    + " -importcert`, or give its PEM file as the authorities (--tls-ca).");
        }
        return trusted;
    }

    private static List<String> aliases(KeyStore store, Class<? extends KeyStore.Entry> kind) throws KeyStoreException {
        List<String> aliases = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, kind)) {
                aliases.add(alias);
            }
        }
        Collections.sort(aliases);
        return aliases;
    }

    /** Returns the store, or null if the password is wrong. */
    private @Nullable KeyStore load(char @Nullable [] password) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(type);
        byte[] bytes = new byte[content.remaining()];
        content.get(0, bytes);
        try {
            store.load(new ByteArrayInputStream(bytes), password);
            return store;
        } catch (IOException e) {
            if (e.getCause() instanceof UnrecoverableKeyException) {
                return null;
            }
            throw e;
        } catch (RuntimeException e) { // the JDK's parsers throw these for some corrupt lengths
            throw new IOException(e);
        }
    }

    private char[] password(Supplier<char[]> source) throws UnusableFileException {
        try {
            return Objects.requireNonNull(source.get(), "The password supplier returned null.");
        } catch (RuntimeException e) {
            throw new UnusableFileException(
                    "The password for " + file.path() + " is not available: " + Failures.messageOf(e), e);
        }
    }

    private UnusableFileException wrongPassword(char[] password, String flag) {
        if (password.length == 0) {
            return new UnusableFileException(file.path() + " needs a password, but none was given (" + flag + ").");
        }
        boolean isAscii = CharBuffer.wrap(password).chars().allMatch(c -> c >= ' ' && c <= '~');
        return new UnusableFileException("The password for " + file.path() + " is wrong, or the file is corrupt"
                + (isAscii || !type.equals(PKCS12)
                        ? ": check both with `keytool -list`."
                        : ". Java may accept only printable ASCII characters in a PKCS #12 password."));
    }

    private UnusableFileException unreadable(Exception e) {
        return new UnusableFileException(
                file.path() + " can't be read as a " + type + " store (" + Failures.messageOf(e)
                        + "): check with `keytool -list` whether it is truncated or corrupt.",
                e);
    }
}
