package dev.pando.transport.tls;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads a certificate's private key from a PEM file. The JDK supports only PKCS #8 ({@code PRIVATE KEY}), so the older
 * {@code openssl} formats {@code RSA PRIVATE KEY} (PKCS #1, RFC 8017) and {@code EC PRIVATE KEY} (SEC 1, RFC 5915) are
 * converted to it.
 */
final class PrivateKeys {
    private static final byte[] VERSION_0 = {2, 1, 0};

    private static final String PSS = "RSASSA-PSS";

    /** The digests that TLS 1.3 uses with RSA-PSS. The salt is as long as the digest (RFC 8446, section 4.2.3). */
    private static final Map<String, Integer> PSS_SALT_BYTES = Map.of("SHA-256", 32, "SHA-384", 48, "SHA-512", 64);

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
        checkPair(path, key, publicKey);
        return key;
    }

    /** @throws UnusableFileException if the keys do not match, or TLS 1.3 cannot use them */
    static void checkPair(Path path, PrivateKey key, PublicKey publicKey) throws UnusableFileException {
        if (!isKeyPair(path, key, publicKey)) {
            throw keyMismatch(path, null);
        }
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
            byte[] pkcs8 = switch (block.label()) {
                case "PRIVATE KEY" -> content;
                case "RSA PRIVATE KEY", "RSA-PSS PRIVATE KEY", "EC PRIVATE KEY" ->
                    Der.of(Der.SEQUENCE, VERSION_0, algorithmIdentifier(publicKey), Der.of(Der.OCTETS, content));
                default ->
                    throw new UnusableFileException(path + " contains a key of the unsupported type " + block.label()
                            + ": convert it with `openssl pkey`.");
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
    private static boolean isKeyPair(Path path, PrivateKey key, PublicKey publicKey) throws UnusableFileException {
        String algorithm = switch (publicKey.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case PSS -> PSS;
            case "EC" -> "SHA256withECDSA";
            case "EdDSA" -> "EdDSA";
            default ->
                throw new UnusableFileException(path + " has a key of the unsupported type " + publicKey.getAlgorithm()
                        + ": use RSA, RSA-PSS, EC or EdDSA.");
        };
        try {
            byte[] text = new byte[32];
            new SecureRandom().nextBytes(text);
            Signature signature = Signature.getInstance(algorithm);
            if (algorithm.equals(PSS)) {
                signature.setParameter(pssParameters(path, (RSAKey) publicKey));
            }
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

    /** Returns the parameters with which TLS 1.3 signs. An RSA-PSS key may be restricted to certain ones. */
    private static PSSParameterSpec pssParameters(Path path, RSAKey key) throws UnusableFileException {
        if (!(key.getParams() instanceof PSSParameterSpec restriction)) {
            return new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1);
        }
        String digest = restriction.getDigestAlgorithm();
        String maskDigest =
                restriction.getMGFParameters() instanceof MGF1ParameterSpec mask ? mask.getDigestAlgorithm() : "none";
        Integer saltBytes = PSS_SALT_BYTES.get(digest);
        if (saltBytes == null || !maskDigest.equals(digest) || restriction.getSaltLength() > saltBytes) {
            throw new UnusableFileException("The RSA-PSS key in " + path + " is restricted to " + digest
                    + ", MGF1 with "
                    + maskDigest + " and a salt of " + restriction.getSaltLength() + " bytes, which TLS 1.3 can't use:"
                    + " generate a key without restrictions, or with one of SHA-256, SHA-384 and SHA-512 for both.");
        }
        return new PSSParameterSpec(digest, "MGF1", new MGF1ParameterSpec(digest), saltBytes, 1);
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
}
