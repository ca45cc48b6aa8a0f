package dev.pando.transport.tls;

import dev.pando.transport.TlsOptions;

/** The contents of the certificate, key and CA files at one time. Equal instances mean that no file changed. */
record PemFiles(PemFile certificate, PemFile key, PemFile authorities) {

    static PemFiles read(TlsOptions options) throws UnusableFileException {
        return new PemFiles(
                PemFile.read(options.certificate()), PemFile.read(options.key()), PemFile.read(options.authorities()));
    }

    /** Returns only the paths, because the contents include a private key. */
    @Override
    public String toString() {
        return certificate.path() + ", " + key.path() + " and " + authorities.path();
    }
}
