package dev.pando.cli.certs;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.internal.Failures;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.CertificateHost;
import dev.pando.transport.tls.PeerRoles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A certificate authority (CA) in memory, which issues member and client certificates as RFC 5280 requires. Bouncy
 * Castle encodes them; the JDK generates the keys and signs.
 */
public final class Authority {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int KEY_BITS = 256;
    private static final int SERIAL_BITS = 127;
    private static final int MAX_COMMON_NAME = 64;
    private static final GeneralName MEMBER_MARK =
            new GeneralName(GeneralName.uniformResourceIdentifier, TlsOptions.MEMBER.substring("URI:".length()));

    private final X509CertificateHolder certificate;
    private final PrivateKeyInfo key;

    /**
     * A certificate and its private key, in PEM format.
     *
     * @param certificate the certificate alone, without its chain
     * @param key the unencrypted private key
     */
    public record Issued(String certificate, String key) {
        /** Omits the key. */
        @Override
        public String toString() {
            return certificate;
        }
    }

    private Authority(X509CertificateHolder certificate, PrivateKeyInfo key) {
        this.certificate = certificate;
        this.key = key;
    }

    /** Creates a CA. Its name is unique, so that clients tell two CAs apart during a rotation. */
    public static Authority create(Validity validity) throws IOException {
        KeyPair keys = newKeys();
        X500Name name = subject("Pando CA " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
        X509v3CertificateBuilder builder = builder(name, name, publicKeyOf(keys), validity)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        PrivateKeyInfo key = encode(keys);
        return new Authority(sign(builder, key), key);
    }

    /** Loads a CA. The file of certificates may hold other CAs too, as it does during a rotation. */
    static Authority load(Path keyFile, Path certificates) throws IOException {
        PrivateKeyInfo key = Pem.key(keyFile);
        if (!Set.of(X9ObjectIdentifiers.id_ecPublicKey, PKCSObjectIdentifiers.rsaEncryption)
                .contains(key.getPrivateKeyAlgorithm().getAlgorithm())) {
            throw new CommandException(keyFile + " holds neither an EC nor an RSA key; give another --ca-key");
        }
        for (X509CertificateHolder candidate : Pem.certificates(certificates)) {
            Authority authority = new Authority(candidate, key);
            if (authority.ownsKey()) {
                return authority;
            }
        }
        throw new CommandException(keyFile + " is not the key of a CA in " + certificates
                + "; give that CA's key with --ca-key, or use another --out for a new CA");
    }

    private boolean ownsKey() throws IOException {
        BasicConstraints constraints = BasicConstraints.fromExtensions(certificate.getExtensions());
        return constraints != null
                && constraints.isCA()
                && hasIssued(sign(new X509v3CertificateBuilder(certificate), key));
    }

    /** Returns the CA certificate, in PEM format. */
    public String certificate() throws IOException {
        return pem(certificate);
    }

    /** Returns the CA's private key, in PEM format. */
    String key() throws IOException {
        return pem(key);
    }

    Instant expires() {
        return certificate.getNotAfter().toInstant();
    }

    /**
     * Issues a member certificate. It is also valid for loopback, which reaches only the caller's own host and so gives
     * a member no other member's address.
     *
     * @param hosts at least one; the first becomes the subject
     */
    public Issued member(List<CertificateHost> hosts, Validity validity) throws IOException {
        Set<GeneralName> names = alternativeNames(hosts);
        names.addAll(alternativeNames(CertificateHost.LOOPBACK));
        names.add(MEMBER_MARK);
        return issue(hosts.get(0).name(), names, validity);
    }

    /** Issues a client certificate, which has no member mark and is not valid for a server. */
    public Issued client(String name, Validity validity) throws IOException {
        return issue(name, Set.of(), validity);
    }

    private Issued issue(String name, Set<GeneralName> names, Validity validity) throws IOException {
        KeyPair keys = newKeys();
        return new Issued(leaf(subject(name), publicKeyOf(keys), names, validity), pem(encode(keys)));
    }

    /** Returns a new certificate, in PEM format, with the key and names of the old one and the added hosts. */
    String renew(X509CertificateHolder old, List<CertificateHost> added, Validity validity) throws IOException {
        return reissue(old, old.getSubjectPublicKeyInfo(), added, validity);
    }

    /** Like {@link #renew}, but with a new key. */
    Issued rekey(X509CertificateHolder old, List<CertificateHost> added, Validity validity) throws IOException {
        KeyPair keys = newKeys();
        return new Issued(reissue(old, publicKeyOf(keys), added, validity), pem(encode(keys)));
    }

    private String reissue(
            X509CertificateHolder old, SubjectPublicKeyInfo publicKey, List<CertificateHost> added, Validity validity)
            throws IOException {
        Set<GeneralName> names = alternativeNames(old);
        names.addAll(alternativeNames(added));
        return leaf(old.getSubject(), publicKey, names, validity);
    }

    boolean hasIssued(X509CertificateHolder other) {
        try {
            JcaX509CertificateConverter converter = new JcaX509CertificateConverter();
            converter
                    .getCertificate(other)
                    .verify(converter.getCertificate(certificate).getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns the name by which an access file refers to the certificate's holder. */
    static String principalOf(X509CertificateHolder certificate) {
        try {
            return PeerRoles.principalName(new JcaX509CertificateConverter().getCertificate(certificate));
        } catch (GeneralSecurityException e) {
            throw failed("read a certificate", e);
        }
    }

    static boolean namesAll(X509CertificateHolder certificate, List<CertificateHost> hosts) {
        return alternativeNames(certificate).containsAll(alternativeNames(hosts));
    }

    /** Signs a member's or client's certificate, which expires no later than the CA. */
    private String leaf(X500Name subject, SubjectPublicKeyInfo publicKey, Set<GeneralName> names, Validity wanted)
            throws IOException {
        Validity validity = new Validity(wanted.from(), Collections.min(List.of(wanted.until(), expires())));
        KeyPurposeId[] purposes = names.contains(MEMBER_MARK)
                ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
                : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
        X509v3CertificateBuilder builder = builder(certificate.getSubject(), subject, publicKey, validity)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                .addExtension(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(ownKeyId()));
        if (!names.isEmpty()) {
            builder.addExtension(
                    Extension.subjectAlternativeName, false, new GeneralNames(names.toArray(GeneralName[]::new)));
        }
        return pem(sign(builder, key));
    }

    private byte[] ownKeyId() {
        SubjectKeyIdentifier stated = SubjectKeyIdentifier.fromExtensions(certificate.getExtensions());
        return (stated == null ? keyId(certificate.getSubjectPublicKeyInfo()) : stated).getKeyIdentifier();
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, SubjectPublicKeyInfo publicKey, Validity validity) throws IOException {
        BigInteger serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        return new X509v3CertificateBuilder(
                        issuer, serial, Date.from(validity.from()), Date.from(validity.until()), subject, publicKey)
                .addExtension(Extension.subjectKeyIdentifier, false, keyId(publicKey));
    }

    private static SubjectKeyIdentifier keyId(SubjectPublicKeyInfo publicKey) {
        try {
            return new JcaX509ExtensionUtils().createSubjectKeyIdentifier(publicKey);
        } catch (GeneralSecurityException e) {
            throw failed("hash a public key", e);
        }
    }

    private static X509CertificateHolder sign(X509v3CertificateBuilder builder, PrivateKeyInfo encoded)
            throws IOException {
        PrivateKey key = new JcaPEMKeyConverter()
                .setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC")
                .getPrivateKey(encoded);
        String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        try {
            return builder.build(new JcaContentSignerBuilder(algorithm).build(key));
        } catch (OperatorCreationException e) {
            throw failed("sign with " + algorithm, e);
        }
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw failed("generate a P-256 key", e);
        }
    }

    private static CommandException failed(String action, Exception cause) {
        return new CommandException(
                ExitCode.FAILED, "this Java runtime cannot " + action + ": " + Failures.messageOf(cause), cause);
    }

    private static SubjectPublicKeyInfo publicKeyOf(KeyPair keys) {
        return SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded());
    }

    /** Truncates a long name to the limit of RFC 5280. Host name checks use the alternative names. */
    private static X500Name subject(String name) {
        String common = name.substring(0, Math.min(name.length(), MAX_COMMON_NAME));
        return new X500NameBuilder()
                .addRDN(BCStyle.CN, new DERUTF8String(common))
                .build();
    }

    private static Set<GeneralName> alternativeNames(Collection<CertificateHost> hosts) {
        Set<GeneralName> names = new LinkedHashSet<>();
        for (CertificateHost host : hosts) {
            names.add(new GeneralName(host.isIpAddress() ? GeneralName.iPAddress : GeneralName.dNSName, host.name()));
        }
        return names;
    }

    private static Set<GeneralName> alternativeNames(X509CertificateHolder certificate) {
        GeneralNames names = GeneralNames.fromExtensions(certificate.getExtensions(), Extension.subjectAlternativeName);
        return new LinkedHashSet<>(names == null ? List.of() : List.of(names.getNames()));
    }

    private static String pem(X509CertificateHolder certificate) throws IOException {
        return Pem.format("CERTIFICATE", certificate.getEncoded());
    }

    /** Encodes a private key with its public key, as RFC 5915 recommends and the JDK does not. */
    private static PrivateKeyInfo encode(KeyPair keys) throws IOException {
        PrivateKeyInfo bare = PrivateKeyInfo.getInstance(keys.getPrivate().getEncoded());
        BigInteger secret = ECPrivateKey.getInstance(bare.parsePrivateKey()).getKey();
        return new PrivateKeyInfo(
                bare.getPrivateKeyAlgorithm(),
                new ECPrivateKey(KEY_BITS, secret, publicKeyOf(keys).getPublicKeyData(), null));
    }

    private static String pem(PrivateKeyInfo key) throws IOException {
        return Pem.format("PRIVATE KEY", key.getEncoded());
    }
}
