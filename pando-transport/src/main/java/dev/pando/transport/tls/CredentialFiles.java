package dev.pando.transport.tls;

import dev.pando.transport.TlsOptions;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the files that {@link TlsOptions} names, and holds the last usable credentials loaded from them. With an
 * {@code SSLContext} there are no files, and the credentials never change. Thread-safe.
 */
public final class CredentialFiles {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialFiles.class);

    /** How long before a certificate of the chain expires a warning is logged. */
    private static final Duration EXPIRY_WARNING = Duration.ofDays(7);

    private final TlsOptions options;
    private final @Nullable String ownHost;
    private final ReentrantLock lock = new ReentrantLock();

    private volatile Credentials current;

    // The fields below are guarded by the lock.
    private TlsFiles used;
    /** The file contents last found unusable, or null. */
    private @Nullable TlsFiles rejected;

    private String lastError = "";

    /** The credentials whose coming expiry was already logged. */
    private @Nullable Credentials expiring;

    /**
     * Loads the files.
     *
     * @param ownHost the host that peers connect to, which the certificate must be valid for; null for a client
     */
    public CredentialFiles(TlsOptions options, @Nullable String ownHost) throws UnusableFileException {
        this(options, ownHost, ownHost != null);
    }

    private CredentialFiles(TlsOptions given, @Nullable String ownHost, boolean isServer) throws UnusableFileException {
        this.ownHost = ownHost;
        this.used = TlsFiles.read(given);
        SSLContext context = given.context();
        Credentials first = context == null
                ? FileCredentials.of(given, used, isServer)
                : ContextCredentials.of(given, context, isServer);
        if (ownHost != null) {
            first.verifyOwnCertificate(ownHost, context == null ? used.certificateFile() : "the SSLContext");
        }
        this.options = first.options();
        this.current = first;
    }

    /** Loads the files for a server that has a member's defaults, but no host to check its certificate against. */
    public static CredentialFiles ofServer(TlsOptions options) throws UnusableFileException {
        return new CredentialFiles(options, null, true);
    }

    /**
     * Returns the options, with the default SPIFFE id of members taken from the first certificate. New files do not
     * change it.
     */
    public TlsOptions options() {
        return options;
    }

    public Credentials current() {
        return current;
    }

    /**
     * Loads the files if they changed and are usable. Unusable contents are logged once and skipped until they change.
     *
     * @return whether the credentials changed
     */
    public boolean refresh() {
        lock.lock();
        try {
            TlsFiles found = TlsFiles.read(options);
            if (found.equals(used)) {
                lastError = "";
                rejected = null;
                return false;
            }
            return !found.equals(rejected) && load(found);
        } catch (UnusableFileException e) {
            logError(e);
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #refresh}, but also retries unusable contents: a certificate may have become valid since. */
    public boolean refreshAndRetry() {
        lock.lock();
        try {
            rejected = null;
            boolean hasChanged = refresh();
            warnOfExpiry();
            return hasChanged;
        } finally {
            lock.unlock();
        }
    }

    private void warnOfExpiry() {
        Credentials now = current;
        ChainExpiry expiry = now.ownExpiry();
        if (expiry != null && !now.equals(expiring) && now.expiresWithin(EXPIRY_WARNING)) {
            expiring = now;
            LOG.warn(
                    "TLS certificate expires soon: the {}. Renew it, or connections will fail. In use: {}.",
                    expiry.describe(),
                    now);
        }
    }

    private boolean load(TlsFiles found) throws UnusableFileException {
        rejected = found;
        Credentials next = FileCredentials.of(options, found, false);
        if (ownHost != null) {
            next.verifyOwnCertificate(ownHost, found.certificateFile());
        }
        current = next;
        rejected = null;
        used = found;
        lastError = "";
        LOG.info("New TLS files are in use: {}.", current);
        return true;
    }

    private void logError(UnusableFileException e) {
        if (!e.getMessage().equals(lastError)) {
            lastError = e.getMessage();
            LOG.warn("The new TLS files can't be used; the previous ones stay in use. {}", lastError);
        }
    }
}
