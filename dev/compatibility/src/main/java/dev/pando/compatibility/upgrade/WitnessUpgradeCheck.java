package dev.pando.compatibility.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Upgrades two full members and a witness under load, with the protocol level held. First the current build's witness
 * serves the release's members, and then the release's witness serves the current build's. Last, the witness is
 * upgraded again, and its data must hold every acknowledged write.
 */
public final class WitnessUpgradeCheck implements Check {
    private static final int FULL_MEMBERS = 2;

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        return new Rollout(release, current, sandbox).run();
    }

    private static final class Rollout {
        private final Build release;
        private final Build current;
        private final Sandbox sandbox;
        private final String holdLevel;
        private final LoadedCluster cluster;
        private RunningMember witness;

        Rollout(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
            this.release = release;
            this.current = current;
            this.sandbox = sandbox;
            this.holdLevel = "--max-protocol-level=" + sandbox.cli(release).highestProtocolLevel();
            this.cluster = LoadedCluster.start(sandbox, release, new MapWorkload(), FULL_MEMBERS);
            List<String> join = List.of("join", "--witness", "--via", firstAddress());
            this.witness =
                    RunningMember.launch(sandbox, release, sandbox.path("witness"), RunningMember.ANY_PORT, join);
        }

        Result run() throws IOException, InterruptedException {
            awaitNewSnapshot();
            restartWitness(current);
            failOverThroughWitness(release);

            restartWitness(release);
            for (int i = 0; i < FULL_MEMBERS; i++) {
                cluster.stop(i);
                cluster.awaitWrites(); // only the witness's vote can commit these
                cluster.resume(i, current, List.of(holdLevel));
                cluster.awaitWritesOnAllMembers();
            }
            awaitNewSnapshot();
            failOverThroughWitness(current);
            restartWitness(current);

            cluster.stop(0); // from now on, every acknowledged write is on the witness
            cluster.awaitWrites();
            cluster.stopLoad();
            cluster.resume(0, current, List.of(holdLevel));
            List<String> problems = new ArrayList<>(cluster.compareMembers());
            witness.process().terminate();
            Path backup = sandbox.path("witness.backup");
            sandbox.cli(current).runSuccessfully("export", witness.data().toString(), "--to", backup.toString());
            problems.addAll(cluster.restoreAndCompare(current, backup));
            return new Result(cluster.acknowledgedWrites() + " acknowledged writes", problems);
        }

        private void restartWitness(Build build) throws IOException, InterruptedException {
            witness.process().terminate();
            cluster.awaitWritesOnAllMembers();
            List<String> resume = List.of("resume", "--witness", holdLevel);
            witness = RunningMember.launch(sandbox, build, witness.data(), witness.address(), resume);
            awaitNewSnapshot();
            expectListed(release);
            expectListed(current);
        }

        /** Lets one full member lag, and stops the other. The witness must lead until the first has caught up. */
        private void failOverThroughWitness(Build build) throws IOException, InterruptedException {
            cluster.stop(0);
            cluster.awaitWrites();
            cluster.stop(1);
            cluster.resume(0, build, List.of(holdLevel));
            cluster.awaitWrites();
            cluster.resume(1, build, List.of(holdLevel));
            cluster.awaitWritesOnAllMembers();
        }

        /** Waits until the witness has copied another snapshot of a full member. */
        private void awaitNewSnapshot() throws IOException, InterruptedException {
            long oldIndex = snapshotIndex();
            cluster.awaitWritesOnAllMembers();
            for (RunningMember member : cluster.members()) {
                member.http().postJson("/compaction", "{}");
            }
            long deadlineNanos = System.nanoTime() + Child.TIMEOUT.toNanos();
            while (snapshotIndex() == oldIndex) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new IOException(witness.process().describe("copied no snapshot after index " + oldIndex));
                }
                cluster.awaitWrites();
            }
        }

        private long snapshotIndex() throws IOException, InterruptedException {
            return witness.http()
                    .getJson("/status?local=true")
                    .requiredAt("/vitals/storage/snapshotIndex")
                    .asLong();
        }

        /** Fails unless a build's CLI, given only the witness's address, lists it as the only witness. */
        private void expectListed(Build build) throws IOException, InterruptedException {
            Client client = new Client(sandbox, build, witness);
            List<String> listed = new ArrayList<>();
            for (JsonNode member : Json.parse(client.pando("members", "--json")).required("members")) {
                if (member.path("witness").asBoolean()) {
                    listed.add(member.required("address").asText());
                }
            }
            client.expect("members", List.of(witness.address()), listed);
        }

        private String firstAddress() {
            return cluster.members().get(0).address();
        }
    }
}
