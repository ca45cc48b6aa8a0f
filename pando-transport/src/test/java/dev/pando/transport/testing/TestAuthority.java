package dev.pando.transport.testing;

import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority for tests. By default, certificates are valid from a day ago until a day from now. */
public final class TestAuthority {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    /** The subject alternative names of a member on loopback. */
    private static final String[] MEMBER = {"DNS:localhost", "IP:127.0.0.1", "URI:pando:member"};

    private final String name;
    private final KeyPair keys = keys("EC", 256);
    private final String certificate;

    /** An issued certificate and its key, as PEM. The key is in OpenSSL's traditional format. */
    public record Issued(String certificate, String key, KeyPair keys) {
        /** Appends PEM certificates to the chain. */
        public Issued followedBy(String issuers) {
            return new Issued(certificate + issuers, key, keys);
        }

        /** Writes or replaces the certificate, key and CA files with this base name. */
        public TlsOptions in(Path directory, String name, TestAuthority... trusted) {
            StringBuilder authorities = new StringBuilder();
            Arrays.stream(trusted).forEach(authority -> authorities.append(authority.certificate));
            return TlsOptions.of(
                    write(directory.resolve(name + ".crt"), certificate),
                    write(directory.resolve(name + ".key"), key),
                    write(directory.resolve(name + ".ca"), authorities.toString()));
        }
    }

    public TestAuthority(String name) {
        this(name, Instant.now());
    }

    /** @param midlife the middle of the CA certificate's validity */
    public TestAuthority(String name, Instant midlife) {
        this.name = name;
        this.certificate = pem(certificate(keys, name, midlife, new BasicConstraints(true)));
    }

    /** Returns the CA certificate as PEM. */
    public String certificate() {
        return certificate;
    }

    /** Issues a member certificate for {@code localhost} and {@code 127.0.0.1}. */
    public Issued member() {
        return issue(MEMBER);
    }

    /** @param subject a distinguished name, such as {@code CN=a} */
    public Issued memberNamed(String subject) {
        return issueTo(new X500Name(subject), MEMBER);
    }

    /** @param subject a distinguished name, such as {@code CN=ann} */
    public Issued clientNamed(String subject) {
        return issueTo(new X500Name(subject));
    }

    private Issued issueTo(X500Name subject, String... alternatives) {
        KeyPair owner = keys("EC", 256);
        X509CertificateHolder leaf =
                certificate(owner, subject, Instant.now(), new BasicConstraints(false), alternatives);
        return new Issued(pem(leaf), pem(owner.getPrivate()), owner);
    }

    /** Issues a member's chain through an intermediate authority, whose validity has its middle at that time. */
    public Issued memberOfIntermediate(Instant midlife) {
        TestAuthority intermediate = new TestAuthority("intermediate");
        return intermediate.member().followedBy(sign(intermediate, midlife));
    }

    /** Returns a CA certificate for another CA's name and key, as PEM. Its validity has its middle at that time. */
    public String sign(TestAuthority other, Instant midlife) {
        return pem(certificate(other.keys, other.name, midlife, new BasicConstraints(true)));
    }

    /** Issues a certificate without alternative names that has an extension, such as a key usage. */
    public Issued clientWith(Extension extension) {
        Issued plain = clientNamed("CN=testpeer");
        try (PEMParser parser = new PEMParser(new StringReader(plain.certificate()))) {
            X509CertificateHolder extended = new X509v3CertificateBuilder((X509CertificateHolder) parser.readObject())
                    .addExtension(extension)
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()));
            return new Issued(pem(extended), plain.key(), plain.keys());
        } catch (IOException | OperatorCreationException e) {
            throw new AssertionError(e);
        }
    }

    /** Issues a client certificate. */
    public Issued client() {
        return issue("DNS:client.example");
    }

    /** @param alternatives as {@code openssl} writes them: {@code DNS:…}, {@code IP:…}, {@code URI:…} */
    public Issued issue(String... alternatives) {
        return issue(keys("EC", 256), Instant.now(), alternatives);
    }

    /** @param now the middle of the two-day validity period */
    public Issued issue(KeyPair owner, Instant now, String... alternatives) {
        return new Issued(
                pem(certificate(owner, "testpeer", now, new BasicConstraints(false), alternatives)),
                pem(owner.getPrivate()),
                owner);
    }

    /** Replaces the file atomically, as a certificate renewal should. */
    public static Path write(Path file, String text) {
        try {
            Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), text);
            return Files.move(next, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the first certificate of a PEM file. */
    public static X509Certificate read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        } catch (IOException | GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    public static KeyPair keys(String algorithm, int bits) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            if (bits > 0) {
                generator.initialize(bits);
            }
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private X509CertificateHolder certificate(
            KeyPair owner, String subject, Instant now, BasicConstraints constraints, String... alternatives) {
        return certificate(owner, new X500Name("CN=" + subject), now, constraints, alternatives);
    }

    private X509CertificateHolder certificate(
            KeyPair owner, X500Name subject, Instant now, BasicConstraints constraints, String... alternatives) {
        X509v3CertificateBuilder builder = new X509v3CertificateBuilder(
                new X500Name("CN=" + name),
                new BigInteger(64, new SecureRandom()),
                time(now.minus(Duration.ofDays(1))),
                time(now.plus(Duration.ofDays(1))),
                subject,
                SubjectPublicKeyInfo.getInstance(owner.getPublic().getEncoded()));
        try {
            builder.addExtension(Extension.basicConstraints, true, constraints);
            if (alternatives.length > 0) {
                GeneralName[] names =
                        Arrays.stream(alternatives).map(TestAuthority::name).toArray(GeneralName[]::new);
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
            }
            return builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()));
        } catch (IOException | OperatorCreationException e) {
            throw new AssertionError(e);
        }
    }

    private static Time time(Instant instant) {
        return new Time(new DERGeneralizedTime(TIME.format(instant)));
    }

    private static GeneralName name(String text) {
        int colon = text.indexOf(':');
        int kind = switch (text.substring(0, colon)) {
            case "DNS" -> GeneralName.dNSName;
            case "IP" -> GeneralName.iPAddress;
            case "URI" -> GeneralName.uniformResourceIdentifier;
            default -> throw new IllegalArgumentException(text);
        };
        return new GeneralName(kind, text.substring(colon + 1));
    }

    /** Encodes an object as PEM. Keys use OpenSSL's traditional format. */
    private static String pem(Object content) {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(content);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return text.toString();
    }
}
