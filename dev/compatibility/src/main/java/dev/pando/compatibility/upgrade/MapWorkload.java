package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Http;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.programs.Load;
import dev.pando.compatibility.programs.MapClient;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

/** Puts into a map that is compacted often, so that each build has to restore snapshots that the other build wrote. */
public final class MapWorkload implements Workload {
    @Override
    public String target() {
        return "map";
    }

    @Override
    public List<String> memberOptions() {
        return List.of("--map", Load.MAP_NAME, "--compact-after", "8KiB");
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
    public List<String> read(RunningMember member) throws IOException, InterruptedException {
        long size = member.http().getJson("/map").required("size").asLong();
        List<String> writes = new ArrayList<>();
        for (long number = 0; number < size; number++) {
            HttpResponse<String> value = member.http().send("GET", "/map/" + Load.payload(number) + "?consistency=local", "");
            String version = value.headers().firstValue("ETag").orElse("no version");
            writes.add(version.replace("\"", "") + " " + value.body());
        }
        return writes;
    }

    @Override
    public List<String> catalog() {
        return List.of(Load.MAP_NAME + " pando/map running");
    }

    @Override
    public String writeAndRead(Client client, List<String> acknowledged) throws IOException, InterruptedException {
        RunningMember member = client.member();
        boolean hasCatalog = member.protocolLevel() >= RunningMember.CATALOG_LEVEL;
        return client.program(
                        MapClient.class, member.address(), Load.payload(acknowledged.size()), Boolean.toString(hasCatalog))
                .strip();
    }
}
