package dev.pando.runtime.bootstrap;

import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.transport.Address;
import java.io.IOException;

/** Where a member may listen (D12), and where it says that it is reached. */
final class ListenAddresses {
    private ListenAddresses() {}

    /** Whether a member may listen on any address: it has TLS, or was allowed to do without. */
    static boolean mayBeAny(RaftOptions options) {
        return options.isInsecure() || options.tls() != null;
    }

    /**
     * The address to bind. Without a host it is loopback, or every interface where the member may listen on any address.
     *
     * @throws StartException if the address is none, or is not loopback and may not be otherwise
     */
    static String toBind(String listen, RaftOptions options) throws IOException {
        Address address = parse(listen);
        if (address.host().isEmpty()) {
            return mayBeAny(options) ? "0.0.0.0:" + address.port() : "127.0.0.1:" + address.port();
        }
        if (!mayBeAny(options) && !address.isLoopback()) {
            throw new StartException("Without TLS a member listens on loopback only, and " + listen + " is not. Whoever"
                    + " reaches the port could do anything: give it certificates with tls() (--tls-cert, --tls-key,"
                    + " --tls-ca), or allow it with insecure() (--insecure) if the network is trusted.");
        }
        return listen;
    }

    /** Where others reach a member that listens there. */
    static String toAdvertise(String listen, int port, RaftOptions options) {
        String said = options.advertise();
        if (said != null) {
            return said;
        }
        Address address = parse(listen);
        boolean anyInterface =
                address.host().equals("0.0.0.0") || address.host().equals("::");
        if (address.host().isEmpty() || anyInterface) {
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

    static Address parse(String listen) {
        try {
            return Address.parse(listen);
        } catch (IllegalArgumentException e) {
            throw new StartException(e.getMessage() == null ? e.toString() : e.getMessage(), e);
        }
    }
}
