package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.TRANSPORT;

import java.util.List;

/** Mutants of the checks on dialled and accepted connections. */
final class ConnectionMutants {
    private static final String TLS = "Simulation does not use TLS.";

    private ConnectionMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "dialled-peer-stays-trusted",
                            "A dialled connection stays open after its peer's certificate authority is removed.",
                            TRANSPORT.edit("tls/PeerTrust", "return isTrusted(chain);", "return true;"))
                    .ruleTestsAlone(TLS),
            Mutant.of(
                            "dialling-does-not-reload-tls-files",
                            "Only accepting a connection reloads changed TLS files.",
                            TRANSPORT.edit("tcp/TlsLayer", """
                            check();
                            Credentials credentials = files.current();
                            String host
                            """, """
                            Credentials credentials = files.current();
                            String host
                            """))
                    .ruleTestsAlone(TLS),
            Mutant.of(
                            "periodic-tls-reload-keeps-connections",
                            "The periodic reload of the TLS files does not check open connections.",
                            TRANSPORT.edit(
                                    "tcp/TlsLayer",
                                    "if (files.refreshAndRetry()) {",
                                    "if (files.refreshAndRetry() && false) {"))
                    .ruleTestsAlone(TLS),
            Mutant.of(
                            "handshake-outlives-revocation",
                            "A handshake that spans a reload is checked against the old CA file only.",
                            TRANSPORT.edit("tcp/TlsLayer", "!now.equals(used) && !now.trusts(peer)", "false"))
                    .ruleTestsAlone(TLS),
            Mutant.of(
                            "context-skips-host-and-role",
                            "With an SSLContext, any trusted certificate may act as the dialled member.",
                            TRANSPORT.edit("tcp/TlsLayer", "credentials.checkDialled(TlsPeer.of(engine), host);", ""))
                    .ruleTestsAlone(TLS),
            Mutant.of(
                            "every-spiffe-workload-is-a-client",
                            "A member admits every SPIFFE id that its CA signed.",
                            TRANSPORT.edit("tcp/TlsLayer", "roles.admits(peer.certificate())", "true"))
                    .ruleTestsAlone(TLS),
            Mutant.of(
                            "spiffe-id-among-several-uris",
                            "A certificate with several URI names counts as a SPIFFE certificate.",
                            TRANSPORT.edit("tls/SpiffeIds", "uris.size() != 1", "uris.isEmpty()"))
                    .ruleTestsAlone(TLS),
            Mutant.of(
                    "handshake-ignores-expected-member",
                    "A member accepts a connection that is meant for another member.",
                    RAFT.edit(
                            "runtime/node/ConnectionAcceptor",
                            "hello.expected() != null && !hello.expected().equals(target.self())",
                            "false")),
            Mutant.of(
                    "handshake-ignores-cluster-of-clients",
                    "Only members are checked for their cluster id, not clients or joiners.",
                    RAFT.edit(
                            "runtime/node/ConnectionAcceptor",
                            "sender == null && hello.cluster().equals(ClusterId.UNKNOWN)",
                            "sender == null")),
            Mutant.of(
                    "message-sender-is-not-checked",
                    "A Raft message counts although its sender is not the connection's member.",
                    RAFT.edit("runtime/node/PacketRouter", "!message.from().equals(sender) ||", "")),
            Mutant.of(
                    "dialled-connection-ignores-raised-level",
                    "A dialled connection opens although the protocol level rose during its handshake.",
                    RAFT.edit("runtime/peer/PeerConnection", "welcome.level() < peers.clusterLevel()", "false")),
            Mutant.of(
                    "accepted-connection-ignores-raised-level",
                    "An accepted connection opens although the protocol level rose during its handshake.",
                    RAFT.edit("runtime/peer/PeerConnections", "level < connector.committedLevel()", "false")));
}
