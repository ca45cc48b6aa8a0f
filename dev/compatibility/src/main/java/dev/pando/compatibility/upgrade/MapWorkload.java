package dev.pando.compatibility.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Http;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.programs.Load;
import dev.pando.compatibility.programs.MapClient;
import dev.pando.compatibility.programs.MapReader;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Puts into a map that is compacted often, so that each build has to restore snapshots that the other build wrote. */
public final class MapWorkload implements Workload {
    /** Far more than the load writes. */
    private static final long AMPLE_QUOTA_BYTES = 1L << 30;

    private static final int EXIT_QUOTA_EXCEEDED = 10;

    private final List<String> moreOptions;

    /** Gives each member these options too. */
    public MapWorkload(String... moreOptions) {
        this.moreOptions = List.of(moreOptions);
    }

    @Override
    public String target() {
        return "map";
    }

    @Override
    public List<String> memberOptions() {
        return Stream.concat(Stream.of("--map", Load.MAP_NAME, "--compact-after", "8KiB"), moreOptions.stream())
                .toList();
    }

    /** A linearizable read returns only once the member has applied everything that was committed before the read. */
    @Override
    public void awaitWrite(Http member, String write) throws IOException, InterruptedException {
        member.get("/map/" + write.substring(write.indexOf(' ') + 1));
    }

    /** Until the running process has taken a snapshot, the next build would not have to read one of this build's. */
    @Override
    public boolean needsMoreWrites(Http member) throws IOException, InterruptedException {
        return member.getJson("/status?local=true")
                        .requiredAt("/vitals/storage/snapshotsTaken")
                        .asLong()
                == 0;
    }

    @Override
    public List<String> read(Client client) throws IOException, InterruptedException {
        return client.program(MapReader.class, client.member().address())
                .lines()
                .toList();
    }

    @Override
    public List<String> catalog() {
        return List.of(Load.MAP_NAME + " pando/map running");
    }

    @Override
    public String writeAndRead(Client client, List<String> acknowledged) throws IOException, InterruptedException {
        String key = Load.payload(acknowledged.size());
        return client.program(MapClient.class, client.member().address(), key).strip();
    }

    @Override
    public void prepare(RunningMember leader) throws IOException, InterruptedException {
        setQuota(leader, AMPLE_QUOTA_BYTES);
    }

    /** The load continues, so it would reveal a member that halted. */
    @Override
    public void checkMixed(RunningMember leader) throws IOException, InterruptedException {
        JsonNode usage = leader.http().getJson("/quota");
        if (usage.required("quotaBytes").asLong() != AMPLE_QUOTA_BYTES) {
            throw new IOException(leader.process().describe("lost the release's quota: " + usage));
        }
        setQuota(leader, 2 * AMPLE_QUOTA_BYTES);
    }

    @Override
    public void checkUpgraded(Client ofRelease) throws IOException, InterruptedException {
        setQuota(ofRelease.member(), 1);
        Child put = ofRelease
                .sandbox()
                .pando(
                        ofRelease.build(),
                        List.of("put", "--via", ofRelease.member().address(), "another", "value"));
        if (!put.awaitFailure().contains("quota") || put.exitCode() != EXIT_QUOTA_EXCEEDED) {
            throw new IOException(put.describe("did not report the quota as a definite failure"));
        }
    }

    private static void setQuota(RunningMember member, long bytes) throws IOException, InterruptedException {
        String body = "{\"quotaBytes\": " + bytes + "}";
        var response = member.http().send("PUT", "/quota", body, "Content-Type", "application/json");
        if (response.statusCode() != 200) {
            throw new IOException("PUT /quota returned " + response.statusCode() + ": " + response.body());
        }
    }
}
