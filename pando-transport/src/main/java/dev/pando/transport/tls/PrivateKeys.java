package dev.pando.transport.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a certificate's private key from a PEM file. The JDK supports only PKCS #8 ({@code PRIVATE KEY}), so the older
 * {@code openssl} formats {@code RSA PRIVATE KEY} (PKCS #1, RFC 8017) and {@code EC PRIVATE KEY} (SEC 1, RFC 5915) are
 * converted to it.
 */
final class PrivateKeys {
    private static final byte[] VERSION_0 = {2, 1, 0};

    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;

    private PrivateKeys() {}

    /** @param publicKey the certificate's public key, which the private key must match */
    static PrivateKey read(PemFile file, PublicKey publicKey) throws UnusableFileException {
        Path path = file.path();
        PemFile.Block block = file.blocks().stream()
                .filter(b -> b.label().endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> new UnusableFileException(path
                        + " contains no private key: expected a block that begins with -----BEGIN PRIVATE KEY-----."));
        PrivateKey key = decode(path, block, publicKey);
        if (!isKeyPair(key, publicKey)) {
            throw keyMismatch(path, null);
        }
        return key;
    }

    private static PrivateKey decode(Path path, PemFile.Block block, PublicKey publicKey) throws UnusableFileException {
        if (block.label().startsWith("ENCRYPTED") || block.text().contains("ENCRYPTED")) {
            throw new UnusableFileException(path
                    + " contains an encrypted key, which is not supported because members start unattended. Decrypt"
                    + " it with `openssl pkey -in " + path.getFileName()
                    + " -out decrypted.pem`, and make that file readable only by the member.");
        }
        byte[] content = block.decoded(path);
        try {
            byte[] pkcs8 =
                    switch (block.label()) {
                        case "PRIVATE KEY" -> content;
                        case "RSA PRIVATE KEY", "EC PRIVATE KEY" ->
                            der(SEQUENCE, VERSION_0, algorithmIdentifier(publicKey), der(OCTETS, content));
                        default ->
                            throw new UnusableFileException(path + " contains a key of the unsupported type "
                                    + block.label() + ": convert it with `openssl pkey`.");
                    };
            return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (GeneralSecurityException e) {
            throw keyMismatch(path, e);
        }
    }

    private static UnusableFileException keyMismatch(Path path, @Nullable Throwable e) {
        String message = "The key in " + path
                + " does not match the certificate, or is corrupt: use the key that the certificate was "
                + "issued for.";
        return new UnusableFileException(message, e);
    }

    /** Returns whether the public key verifies a signature made with the private key. */
    private static boolean isKeyPair(PrivateKey key, PublicKey publicKey) throws UnusableFileException {
        String algorithm =
                switch (publicKey.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    case "EdDSA" -> "EdDSA";
                    default ->
                        throw new UnusableFileException("The certificate has a key of the unsupported type "
                                + publicKey.getAlgorithm() + ": use RSA, EC or EdDSA.");
                };
        try {
            byte[] text = new byte[32];
            new SecureRandom().nextBytes(text);
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(text);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns the AlgorithmIdentifier (key type and curve) from the start of a public key. PKCS #8 uses the same. */
    private static byte[] algorithmIdentifier(PublicKey publicKey) {
        byte[] encoded = publicKey.getEncoded();
        ByteBuffer in = ByteBuffer.wrap(encoded);
        skipHeader(in);
        int begin = in.position();
        int length = skipHeader(in);
        return Arrays.copyOfRange(encoded, begin, in.position() + length);
    }

    /** @return the length of the DER content that follows */
    private static int skipHeader(ByteBuffer in) {
        in.get();
        int first = in.get() & 0xff;
        if (first < 0x80) {
            return first;
        }
        int length = 0;
        for (int i = 0; i < (first & 0x7f); i++) {
            length = (length << 8) | (in.get() & 0xff);
        }
        return length;
    }

    private static byte[] der(int tag, byte[]... elements) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] element : elements) {
            content.writeBytes(element);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int length = content.size();
        if (length >= 0x100) {
            out.write(0x82); // two bytes of length: no key has more than 64 KiB
            out.write(length >> 8);
        } else if (length >= 0x80) {
            out.write(0x81);
        }
        out.write(length);
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }
}
