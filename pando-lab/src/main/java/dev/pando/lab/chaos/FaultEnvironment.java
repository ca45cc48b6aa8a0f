package dev.pando.lab.chaos;

import dev.pando.cli.options.TlsFileOptions;
import dev.pando.lab.process.MemberPlacement;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.PlacementStrategy;
import dev.pando.lab.process.ProgramCommand;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the members' environment that faults manipulate.
 *
 * @param network the network between the members
 * @param disks per-member disks; null if the data is in the members' ordinary directories
 * @param clocks per-member wall clocks; null if members use the host's clock
 * @param certificates the TLS files; null without TLS
 */
record FaultEnvironment(
        Network network,
        @Nullable Disks disks,
        @Nullable Clocks clocks,
        @Nullable Certificates certificates) implements PlacementStrategy {

    /** A description for reports. */
    String label() {
        return network.label() + (certificates == null ? "" : ", with TLS");
    }

    @Override
    public MemberPlacement placement(int number) throws IOException {
        MemberPlacement placement = network.placement(number);
        ProgramCommand program = clocks == null ? placement.program() : clocks.with(number, placement.program());
        List<String> options = new ArrayList<>(placement.options());
        if (certificates != null) {
            options.addAll(TlsFileOptions.asArguments(certificates.ofMember(number)));
        }
        return new MemberPlacement(placement.listen(), program, options);
    }

    @Override
    public Path data(int number, Path home) throws IOException {
        return disks == null ? PlacementStrategy.super.data(number, home) : disks.data(number);
    }

    /** The clients' TLS options; null without TLS. */
    @Nullable TlsOptions tlsOfClients() throws IOException {
        return certificates == null ? null : certificates.ofClients();
    }

    /** Copies the members' data from the temporary disks to their directories, so that it outlives the run. */
    void keepData(List<MemberProcess> members) throws IOException, InterruptedException {
        if (disks != null) {
            for (MemberProcess member : members) {
                disks.keep(member);
            }
        }
    }

    /** Releases the resources of a member that is permanently gone. */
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
