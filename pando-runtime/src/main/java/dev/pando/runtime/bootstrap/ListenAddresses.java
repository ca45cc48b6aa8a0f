package dev.pando.runtime.bootstrap;

import dev.pando.StartException;
import dev.pando.internal.Failures;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.transport.Address;
import java.io.IOException;

/**
 * Resolves the address that a member binds and the address that it advertises. Without TLS, only loopback is allowed
 * unless the insecure option is set. A custom transport interprets addresses itself. Stateless.
 */
public final class ListenAddresses {
    private ListenAddresses() {}

    /** Whether the member may listen on any address, which requires TLS or the insecure option. */
    static boolean mayBeAny(NodeOptions options) {
        return options.isInsecure() || options.tls() != null;
    }

    /**
     * Returns the address to bind. The host defaults to every interface if the member may listen on any address, and to
     * loopback otherwise.
     *
     * @throws StartException if the address is invalid, or is not loopback when loopback is required
     */
    public static String toBind(String listen, NodeOptions options) throws IOException {
        Address address = parse(listen);
        if (options.transport() != null || listen.equals(NoNetwork.ADDRESS)) {
            return address.toString();
        }
        if (address.host().isEmpty()) {
            return mayBeAny(options) ? "0.0.0.0:" + address.port() : "127.0.0.1:" + address.port();
        }
        if (!mayBeAny(options) && !address.isLoopback()) {
            throw notLoopback(listen);
        }
        return listen;
    }

    static StartException notLoopback(String address) {
        return new StartException("Without TLS a member listens on loopback only, and " + address
                + " is not a loopback address. Anyone who can reach the port would have full access. Configure"
                + " certificates with tls() (--tls-cert, --tls-key, --tls-ca) or `pando certs` (--tls-dir),"
                + " or allow it with insecure() (--insecure) if the network is trusted.");
    }

    /** Returns the address that other members and clients use to reach this member. */
    public static String toAdvertise(String listen, int port, NodeOptions options) {
        String configured = options.advertise();
        if (configured != null) {
            return configured;
        }
        Address address = parse(listen);
        boolean anyInterface =
                address.host().equals("0.0.0.0") || address.host().equals("::");
        if (address.host().isEmpty() || anyInterface) {
            if (options.transport() != null) {
                throw new StartException("The listen address '" + listen + "' does not name the host at which other"
                        + " members reach this one over the custom transport. Listen on HOST:PORT, or set"
                        + " advertise().");
            }
            return (mayBeAny(options) ? localHostAddress() : "127.0.0.1") + ":" + port;
        }
        return address.withPort(port).toString();
    }

    private static String localHostAddress() {
        try {
            return java.net.InetAddress.getLocalHost().getHostAddress();
        } catch (IOException e) {
            return "127.0.0.1";
        }
    }

    public static Address parse(String listen) {
        try {
            return Address.parse(listen);
        } catch (IllegalArgumentException e) {
            throw new StartException(Failures.messageOf(e), e);
        }
    }
}
