package dev.pando.client.groups;

import static dev.pando.client.groups.OperationCall.await;

import dev.pando.Backup;
import dev.pando.GroupExistsException;
import dev.pando.InvalidDataException;
import dev.pando.backup.BackupReader;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.placement.NewReplicas;
import dev.pando.host.fleet.placement.Placement;
import dev.pando.host.fleet.plan.CreationPlan;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.GroupView;
import dev.pando.host.fleet.survey.ReplicaState;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.internal.Failures;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.loop.Async;
import dev.pando.transport.HostPacket;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Uploads backups to hosts before a restore is submitted, so that the fleet can finish the restore without the client.
 *
 * <p>{@link RemoteGroups} calls the blocking {@code send} on the application's thread. Its steps are public for the
 * simulator, which cannot block: {@link #plan}, and then {@link #sendChunk} and {@link #finish} for each backup.
 *
 * @param client sends the requests
 * @param survey the hosts and the groups that they already have
 */
public record BackupUploads(FleetClient client, Survey survey) {
    /** How many hosts receive each backup. One of them may be lost before it has restored the backup. */
    private static final int COPIES = 2;

    static void verify(Path backup) {
        try {
            Backup unused = Backup.verify(backup);
        } catch (IOException e) {
            throw new InvalidDataException(Failures.messageOf(e), e);
        }
    }

    /** Uploads each group's backup, and returns the goal to submit. Blocks until the hosts have the backups. */
    Goal send(Map<String, Path> backups, int replicas, long advanceIndexBy) {
        Goal goal = plan(backups.keySet(), replicas, advanceIndexBy);
        goal.backups().forEach((name, upload) -> send(Objects.requireNonNull(backups.get(name)), upload));
        return goal;
    }

    /**
     * Chooses the hosts. The checks here only save a futile upload, and the fleet repeats them.
     *
     * <p>An existing group is replaced only if each of its replicas is lost or has failed.
     */
    public Goal plan(Set<String> names, int replicas, long advanceIndexBy) {
        var currentPlacements = survey.groups().stream()
                .map(group -> Placement.fixed(group.name(), group.hosts(ReplicaState::isVoter), group.leader()))
                .toList();
        NewReplicas placement = new NewReplicas(currentPlacements, survey.topology(List.of()));
        Map<String, Goal.Upload> uploads = new LinkedHashMap<>();
        Set<ClusterId> lost = new LinkedHashSet<>(); // the clusters that the restored ones replace
        for (String name : names) {
            List<GroupView> existing = survey.named(name);
            existing.forEach(group -> lost.add(group.cluster()));
            if (!existing.stream().allMatch(survey::isRestorable)) {
                throw new GroupExistsException("Group '" + name
                        + "' already exists. Nothing has changed. Delete a group before restoring it.");
            }
            List<String> hosts = placement.choose(name, List.of(), List.of(), replicas);
            if (hosts.size() < replicas) {
                throw CreationPlan.tooFewHosts(name, replicas, hosts.size(), survey.describeUnavailable());
            }
            long uploadId = client.ids.nextLong();
            List<String> receivers = hosts.stream().limit(COPIES).toList();
            uploads.put(name, new Goal.Upload(uploadId, receivers, advanceIndexBy));
        }
        return Goal.restore(uploads, replicas, lost);
    }

    private void send(Path backup, Goal.Upload upload) {
        try (InputStream in = BackupReader.Source.of(backup).open()) {
            for (long offset = 0; ; offset += HostPacket.Upload.MAX_BYTES) {
                byte[] chunk = in.readNBytes(HostPacket.Upload.MAX_BYTES);
                if (chunk.length == 0) {
                    break;
                }
                await(sendChunk(upload, offset, chunk));
            }
        } catch (IOException e) {
            Interrupts.check("the backup was sent");
            throw new InvalidDataException(Failures.messageOf(e), e);
        }
        await(finish(upload));
    }

    public CompletableFuture<?> sendChunk(Goal.Upload upload, long offset, byte[] bytes) {
        HostPacket.Upload chunk = new HostPacket.Upload(upload.id(), offset, ByteBuffer.wrap(bytes));
        return toAll(upload, host -> client.hosts.upload(host, chunk));
    }

    /** Makes the hosts keep a complete upload until its operation has ended. */
    public CompletableFuture<?> finish(Goal.Upload upload) {
        return toAll(upload, host -> client.hosts.call(host, new Request.Keep(upload.id())));
    }

    private <T> CompletableFuture<?> toAll(Goal.Upload upload, Function<String, CompletableFuture<T>> request) {
        return client.hosts.run(() -> Async.forAll(
                upload.hosts(), host -> request.apply(survey.census().route(host))));
    }
}
