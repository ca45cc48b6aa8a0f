package dev.pando.host.mux;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Verdict;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This side's part in the handshake of a link. A host states its id as the sender, so the transport authenticates it
 * like a member. Thread-safe.
 */
final class LinkHandshake {
    /** The cluster id in the handshake of every link: "PANDO-HOST-LINK" and a zero byte. */
    static final ClusterId CLUSTER = new ClusterId(0x50414e444f2d484fL, 0x53542d4c494e4b00L);

    /** Null for a client. */
    private final @Nullable HostProcess self;

    private final int electionTimeoutMs;
    private volatile String advertised = "";

    LinkHandshake(@Nullable HostProcess self, int electionTimeoutMs) {
        this.self = self;
        this.electionTimeoutMs = electionTimeoutMs;
    }

    boolean isHost() {
        return self != null;
    }

    void advertise(String address) {
        advertised = address;
    }

    /** Returns the host's address; empty until it is known. */
    String advertised() {
        return advertised;
    }

    /** Whether this side selects which connection to the peer is used: a client, or the host with the lower id. */
    boolean selectsLinkTo(HostProcess peer) {
        return self == null || self.id().compareTo(peer.id()) < 0;
    }

    Hello hello() {
        return self == null
                ? new Hello(ProtocolLevel.BASELINE, Hello.LEVEL, CLUSTER, null, null, 0, 0, 0, "", Descent.NONE)
                : new Hello(
                        ProtocolLevel.BASELINE,
                        Hello.LEVEL,
                        CLUSTER,
                        self.id(),
                        null,
                        0,
                        electionTimeoutMs,
                        self.incarnation(),
                        "",
                        Descent.NONE);
    }

    Verdict greet(Hello hello) {
        if (self == null || advertised.isEmpty()) {
            return new Verdict.Refusal(Verdict.Code.CLOSED, "The host is still starting. Retry shortly.");
        }
        if (!hello.cluster().equals(CLUSTER)) {
            String remedy = hello.isOfMember()
                    ? "A single-group member cannot join a hosted group: start a host, and join the group from it."
                    : "Select a group, with group(name) in Java or --group in the CLI.";
            return new Verdict.Refusal(Verdict.Code.HOST, advertised + " is a host of many groups. " + remedy);
        }
        MemberId sender = hello.sender();
        if (self.id().equals(sender)) {
            return hello.incarnation() == self.incarnation()
                    ? new Verdict.Refusal(Verdict.Code.ITSELF, "The host at " + advertised + " connected to itself.")
                    // Not COPY, which stops the caller: either process may be the original.
                    : new Verdict.Refusal(
                            Verdict.Code.OPTIONS,
                            "The host at " + advertised + " and the connecting host have the same id, " + sender
                                    + ". A data directory must not be copied: start one of them with an empty one.");
        }
        if (sender != null && hello.electionTimeoutMs() != electionTimeoutMs) {
            return new Verdict.Refusal(
                    Verdict.Code.OPTIONS,
                    "All hosts must use the same election timeout. It is " + electionTimeoutMs + " ms on the host at "
                            + advertised + " and " + hello.electionTimeoutMs() + " ms on the connecting host.");
        }
        return new Verdict.Welcome(
                Hello.LEVEL,
                CLUSTER,
                self.id(),
                0,
                self.incarnation(),
                0,
                electionTimeoutMs,
                Descent.NONE,
                0,
                Optional.empty());
    }

    /** Returns the reason to give the channels that waited for a failed dial. */
    static CloseReason explain(String address, CloseReason failure) {
        return failure.refusal() == Verdict.Code.OTHER_CLUSTER ? notAHost(address) : failure;
    }

    static CloseReason notAHost(String address) {
        return CloseReason.refused(new Verdict.Refusal(
                Verdict.Code.HOST,
                address + " is a single-group member, not a host. Use a host's address, or name no group."));
    }
}
