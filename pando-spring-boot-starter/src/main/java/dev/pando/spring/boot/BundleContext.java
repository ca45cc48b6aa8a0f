package dev.pando.spring.boot;

import java.security.KeyManagementException;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Implements an {@link SSLContext} that delegates to the latest version of an SSL bundle. Thread-safe. */
final class BundleContext extends SSLContextSpi {
    private volatile SSLContext current;

    private BundleContext(SSLContext first) {
        this.current = first;
    }

    /** @throws IllegalArgumentException if there is no such bundle, or it has no trust store */
    static SSLContext of(String name, @Nullable SslBundles bundles) {
        String missing = "There is no SSL bundle named '" + name + "'. Define it under spring.ssl.bundle.";
        if (bundles == null) {
            throw new IllegalArgumentException(missing);
        }
        try {
            SSLContext first = create(name, bundles.getBundle(name));
            BundleContext latest = new BundleContext(first);
            bundles.addBundleUpdateHandler(name, updated -> latest.current = create(name, updated));
            return new SSLContext(latest, first.getProvider(), first.getProtocol()) {};
        } catch (NoSuchSslBundleException e) {
            throw new IllegalArgumentException(missing, e);
        }
    }

    private static SSLContext create(String name, SslBundle bundle) {
        // A bundle that was built from managers has no stores at all.
        if (bundle.getStores().getKeyStore() != null && bundle.getStores().getTrustStore() == null) {
            throw new IllegalArgumentException("The SSL bundle '" + name + "' has no trust store, so it would trust"
                    + " every public CA. Set its truststore to the cluster's CAs.");
        }
        return bundle.createSslContext();
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
            throws KeyManagementException {
        throw new KeyManagementException("This context is initialised by its SSL bundle.");
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return current.createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
        return current.createSSLEngine(host, port);
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        return current.getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return current.getServerSocketFactory();
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        return current.getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        return current.getClientSessionContext();
    }
}
