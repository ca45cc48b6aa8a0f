package dev.pando.http.access;

import dev.pando.access.AccessControl;
import dev.pando.access.Caller;
import dev.pando.access.Policy;
import dev.pando.http.connection.ClientEndPoint;
import dev.pando.http.connection.ReloadingTlsContext;
import dev.pando.http.connection.ReloadingTlsContext.ClientCertificate;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.internal.Failures;
import dev.pando.transport.Principal;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who sent a request. A request can present a client certificate, a bearer token, both or neither. A token is
 * either <em>named</em>, which means that the access policy lists it and decides its rights, or one of the two
 * <em>unnamed</em> tokens of the server's options, which have a fixed {@link Access}.
 *
 * <p>Every credential that is presented must be valid. A token takes precedence over a certificate, so that a proxy's
 * or a browser's certificate does not widen the rights of the token's holder.
 *
 * <p>{@link Rights} calls this class when a request arrives, and again while the request stays open. Thread-safe.
 */
public final class Authenticator {
    private static final String BEARER = "Bearer ";
    private static final String ACTION = "authenticate over HTTP";
    private static final String CERTIFICATE_ADVICE = "Present a client certificate. For a browser, import the file that"
            + " `openssl pkcs12 -export -in client-admin.crt -inkey client-admin.key -out admin.p12` creates in the"
            + " --tls-dir. Or ";

    private final AccessControl control;
    private final TokenFiles tokens;
    private final @Nullable ReloadingTlsContext certificates;
    private final boolean isLoopback;
    private final InvalidTokenTracker wrongTokens;

    /**
     * A copy of a request's credentials. Unlike Jetty's request, the copy can be read while the response ends.
     *
     * @param authorizations the values of the {@code Authorization} headers
     * @param tls null on a plaintext connection
     */
    public record Presented(List<String> authorizations, EndPoint.@Nullable SslSessionData tls, ClientEndPoint client) {
        public static Presented by(Request request) {
            List<String> authorizations = request.getHeaders().getValuesList(HttpHeader.AUTHORIZATION);
            EndPoint endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
            return new Presented(authorizations, endPoint.getSslSessionData(), ClientEndPoint.of(request));
        }

        Caller as(Principal principal) {
            return new Caller(principal, client.address());
        }

        /** Returns the bearer token; empty if the header has another scheme, or is repeated. */
        private String token() {
            String header = authorizations.get(0);
            boolean isBearer = authorizations.size() == 1 && header.regionMatches(true, 0, BEARER, 0, BEARER.length());
            return isBearer ? header.substring(BEARER.length()).strip() : "";
        }
    }

    /**
     * An authenticated sender.
     *
     * @param fixedAccess the access of an unnamed token; null if the policy decides
     */
    record Sender(Caller caller, @Nullable Access fixedAccess) {
        boolean isAnonymous() {
            return caller.principal().equals(Principal.ANONYMOUS);
        }
    }

    /** @param certificates null without TLS */
    public Authenticator(
            AccessControl control,
            TokenFiles tokens,
            @Nullable ReloadingTlsContext certificates,
            boolean isLoopback,
            InvalidTokenTracker wrongTokens) {
        this.control = control;
        this.tokens = tokens;
        this.certificates = certificates;
        this.isLoopback = isLoopback;
        this.wrongTokens = wrongTokens;
    }

    AccessControl control() {
        return control;
    }

    /**
     * Returns whether a caller without credentials needs an explicit grant. That holds even in the policy's {@code mode
     * audit}, which otherwise only logs denials.
     */
    public boolean expectsCredentials() {
        return certificates != null || tokens.isConfigured() || !isLoopback;
    }

    /** Returns whether the server has no means to check a credential. */
    public boolean isOff() {
        return !expectsCredentials() && control.policy() == null;
    }

    /** Returns whether any credential can allow a write. */
    boolean acceptsWriters() {
        return tokens.current().hasFullToken() || certificates != null || hasNamedTokens(control);
    }

    public static boolean hasNamedTokens(AccessControl control) {
        Policy policy = control.policy();
        return policy != null && policy.hasTokens();
    }

    /**
     * Authenticates a new request. A correct token is always accepted, however many invalid tokens came from its address.
     *
     * @throws ProblemException if that fails; the caller delays a {@link Problem#TOO_MANY_REQUESTS} response
     */
    Sender authenticate(Presented presented) {
        Sender sender = identify(presented).orElseThrow(() -> invalidToken(presented));
        Policy policy = control.policy();
        boolean grantsAnonymous =
                policy != null && !policy.grantsOf(Principal.ANONYMOUS).isEmpty();
        if (sender.isAnonymous() && expectsCredentials() && !grantsAnonymous) {
            throw auditRejection(sender.caller(), missingCredential(""));
        }
        return sender;
    }

    /** Like {@link #authenticate}, for a request that is still open. */
    Sender authenticateAgain(Presented presented, Sender earlier) {
        return identify(presented)
                .orElseThrow(() -> auditRejection(earlier.caller(), "The bearer token was withdrawn."));
    }

    /** Returns empty if the token is invalid. */
    private Optional<Sender> identify(Presented presented) {
        Principal ofCertificate = checkCertificate(presented);
        if (presented.authorizations().isEmpty() || isOff()) {
            return Optional.of(new Sender(presented.as(ofCertificate), null));
        }
        // The policy comes first, so that naming a file's token there limits that token.
        Policy policy = control.policy();
        Principal holder = policy == null ? null : policy.holderOf(presented.token());
        if (holder != null) {
            checkNotWithdrawn(presented.as(holder));
            return Optional.of(new Sender(presented.as(holder), null));
        }
        return Optional.ofNullable(tokens.current().accessOf(presented.token()))
                .map(access -> new Sender(presented.as(access.principal()), access));
    }

    /**
     * Returns the principal of the client's certificate, or the anonymous one if there is no admitted certificate.
     *
     * @throws ProblemException if the certificate is no longer trusted, or the policy has withdrawn it
     */
    private Principal checkCertificate(Presented presented) {
        EndPoint.SslSessionData tls = presented.tls();
        if (certificates == null || tls == null) {
            return Principal.ANONYMOUS;
        }
        ClientCertificate certificate = certificates.verify(tls);
        if (certificate == null) {
            return Principal.ANONYMOUS;
        }
        Caller caller = presented.as(certificate.principal());
        if (!certificate.isTrusted()) {
            throw auditRejection(caller, "The client certificate has expired or is no longer trusted.")
                    .with("credential", "certificate");
        }
        checkNotWithdrawn(caller);
        return certificate.isAdmitted() ? certificate.principal() : Principal.ANONYMOUS;
    }

    private void checkNotWithdrawn(Caller caller) {
        if (control.isWithdrawn(caller.principal())) {
            throw new ProblemException(Problem.TOKEN_NEEDED, control.rejectWithdrawn(caller, ACTION))
                    .with("whatToDo", "Ask an administrator for a new credential.");
        }
    }

    private boolean acceptsOnlyCertificates() {
        return certificates != null && !tokens.isConfigured() && !hasNamedTokens(control);
    }

    /**
     * Returns the error for a request that lacks a credential.
     *
     * @param more a further sentence; may be empty
     */
    ProblemException missingCredential(String more) {
        if (!acceptsOnlyCertificates()) {
            return new ProblemException(Problem.TOKEN_NEEDED, ("The request has no bearer token. " + more).strip());
        }
        String detail = "A trusted client certificate is required; this server does not accept tokens. " + more;
        return new ProblemException(Problem.TOKEN_NEEDED, detail.strip())
                .with("whatToDo", CERTIFICATE_ADVICE + howToAddToken())
                .with("credential", "certificate");
    }

    /**
     * Returns advice that completes a sentence. With a policy, the advice is a named token, because the token file's
     * token has all rights.
     */
    public String howToAddToken() {
        return control.policy() == null
                ? "restart this server with --http-token-file (in Java, HttpOptions.token)."
                : "create a token with `pando access token NAME`, and add its line and a grant to the access file.";
    }

    /** Audits an unusable {@code Authorization} header, counts a wrong token, and returns the error to throw. */
    private ProblemException invalidToken(Presented presented) {
        Caller caller = presented.as(checkCertificate(presented));
        if (acceptsOnlyCertificates()) {
            return auditRejection(caller, missingCredential("Omit the Authorization header."));
        }
        if (presented.token().isEmpty()) {
            return auditRejection(caller, missingCredential("Send one Authorization header, with the scheme Bearer."));
        }
        String network = presented.client().network().getHostAddress();
        ProblemException why = wrongTokens.areTooMany(network)
                ? new ProblemException(
                        Problem.TOO_MANY_REQUESTS,
                        "The bearer token is invalid, and too many invalid tokens have come from " + network + ".")
                : new ProblemException(Problem.TOKEN_NEEDED, "The bearer token is invalid.");
        wrongTokens.add(network);
        return auditRejection(caller, why.withBearerError("invalid_token"));
    }

    private ProblemException auditRejection(Caller caller, String reason) {
        return auditRejection(caller, new ProblemException(Problem.TOKEN_NEEDED, reason));
    }

    private ProblemException auditRejection(Caller caller, ProblemException why) {
        control.audit().rejected(caller, ACTION, Failures.messageOf(why));
        return why;
    }
}
