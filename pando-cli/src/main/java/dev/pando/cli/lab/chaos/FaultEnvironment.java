package dev.pando.cli.lab.chaos;

import dev.pando.cli.lab.process.MemberPlacement;
import dev.pando.cli.lab.process.MemberProcess;
import dev.pando.cli.lab.process.PlacementStrategy;
import dev.pando.cli.lab.process.ProgramCommand;
import dev.pando.cli.options.TlsFileOptions;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What members have around them, and what faults change there.
 *
 * @param network through which they talk
 * @param disks of their own; null where their data is in their folders
 * @param clocks of their own; null where they have the machine's
 * @param certificates null for connections without TLS
 */
record FaultEnvironment(
        Network network,
        @Nullable Disks disks,
        @Nullable Clocks clocks,
        @Nullable Certificates certificates) implements PlacementStrategy {

    /** What it is, for people. */
    String label() {
        return network.label() + (certificates == null ? "" : ", with TLS");
    }

    @Override
    public MemberPlacement site(int number) throws IOException {
        MemberPlacement site = network.site(number);
        ProgramCommand program = clocks == null ? site.program() : clocks.with(number, site.program());
        List<String> options = new ArrayList<>(site.options());
        if (certificates != null) {
            options.addAll(TlsFileOptions.asArguments(certificates.ofMember(number)));
        }
        return new MemberPlacement(site.listen(), program, options);
    }

    @Override
    public Path data(int number, Path home) throws IOException {
        return disks == null ? PlacementStrategy.super.data(number, home) : disks.data(number);
    }

    /** Null for connections without. */
    @Nullable TlsOptions tlsOfClients() throws IOException {
        return certificates == null ? null : certificates.ofClients();
    }

    /** Has what members have on disks that end with the run outlive it, in their folders. */
    void keepData(List<MemberProcess> members) throws IOException, InterruptedException {
        if (disks != null) {
            for (MemberProcess member : members) {
                disks.keep(member);
            }
        }
    }

    /** A member has gone for good. */
    void forget(MemberProcess member) throws IOException, InterruptedException {
        network.forget(member);
        if (disks != null) {
            disks.forget(member);
        }
        if (certificates != null) {
            certificates.forget(member.number());
        }
    }
}
