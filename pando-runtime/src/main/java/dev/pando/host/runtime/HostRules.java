package dev.pando.host.runtime;

import static dev.pando.access.HostCaller.FLEET_ADMIN;

import dev.pando.AccessDeniedException;
import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.access.HostCaller;
import dev.pando.access.Permission;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.transport.HostPacket;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Checks that a caller has the role that its request to a host needs. {@link AdminServer} calls it for each request. A
 * check throws {@link AccessDeniedException} unless the request may proceed, and a request without a rule is denied.
 * Thread-safe.
 *
 * <p>The administrator of one group must not affect others. A request that refers to a foreign address or cluster
 * therefore needs the admin role on the whole fleet. So does a restore, because a backup brings its own quotas and any
 * amount of data. Such extra checks use {@code requireQuietly}, so that a permitted request is audited only once.
 *
 * <p>A listing needs a role on any group, and its response is filtered. The groups of a recorded operation are known
 * only after a read of the metadata, so the fleet's server checks them then.
 *
 * <p>Requests between hosts need a member's credential, also in audit mode, and are not audited. Over TCP without TLS,
 * a host identifies itself by {@code HostRequests.FROM_HOST}. A custom transport must report its members in
 * {@code Connection.principal()}.
 *
 * <p>A request that locates, wakes or inspects a named group needs the monitor role on that group, as does a channel to
 * the group ({@link GroupGate}). Following an operation needs that role on each of the operation's groups. A request
 * that operates on, creates, deletes, adopts or untrashes a group needs the admin role on that group. A request that
 * changes the hosts or the fleet needs the admin role on the whole fleet.
 *
 * @param metadata returns the host's metadata, which may be outdated
 * @param isKnownHost tells whether an address is that of this host or of one of its peers
 */
record HostRules(Supplier<Metadata> metadata, Predicate<String> isKnownHost) {
    private static final Permission ANY_MONITOR = Permission.onAnything(AccessRole.MONITOR);
    private static final Permission ANY_ADMIN = new Permission(AccessRole.ADMIN, Authorizer.ANY, Authorizer.ALL);

    /** A message up to this size is decoded for any caller, so that its denial can name the missing role. */
    private static final int MAX_UNCHECKED_BYTES = 4_096;

    /** Checks a packet. A {@link HostPacket.FleetMessage} needs a second check when it is decoded. */
    void check(HostCaller caller, HostPacket packet) {
        if (packet instanceof HostPacket.FleetMessage message) {
            if (message.bytes().remaining() > MAX_UNCHECKED_BYTES) {
                caller.require("call host", ANY_MONITOR);
            }
        } else if (packet instanceof HostPacket.Operate operate) {
            checkOperate(caller, operate);
        } else if (packet instanceof HostPacket.Upload upload && upload.offset() == 0) {
            caller.require("upload backup", FLEET_ADMIN);
        } else if (packet instanceof HostPacket.Upload) {
            caller.requireQuietly("upload backup", FLEET_ADMIN);
        } else {
            throw noRule(packet);
        }
    }

    void check(HostCaller caller, Request<?> request) {
        switch (request) {
            case Request.Describe _, Request.Read _, Request.ListTrash _, Request.Follow _ ->
                caller.require(nameOf(request), ANY_MONITOR);
            case Request.Inspect inspect -> {
                // A caller would take a filtered response as evidence that the host lacks the replica.
                caller.require("list groups", ANY_MONITOR);
                inspect.groups().forEach(group -> caller.require("inspect group", HostCaller.toSee(group)));
            }
            case Request.Find find -> caller.require("locate group", HostCaller.toSee(find.group()));
            case Request.Wake wake -> caller.require("wake group", HostCaller.toSee(wake.group()));
            case Request.Keep _ -> caller.requireQuietly("upload backup", FLEET_ADMIN);
            case Request.Untrash untrash ->
                caller.requireAdminOf("untrash cluster " + untrash.cluster(), List.of(untrash.group()));
            case Request.Unfence unfence -> caller.require("unfence host " + unfence.host(), FLEET_ADMIN);
            case Request.GiveUpOld _ -> caller.require("give up old hosts", FLEET_ADMIN);
            case Request.DismissAlarm _ -> caller.require("dismiss alarm", FLEET_ADMIN);
            case Request.Bootstrap bootstrap -> {
                boolean isNew = bootstrap.replaced().equals(ClusterId.UNKNOWN);
                caller.require(isNew ? "form fleet" : "rebuild fleet " + bootstrap.replaced(), FLEET_ADMIN);
            }
            case Request.Enrol enrol ->
                caller.require("enrol in the fleet of " + enrol.with().address(), FLEET_ADMIN);
            case Request.Commit commit -> checkCommand(caller, commit.command());
            case Request.Step _,
                    Request.Merge _,
                    Request.Cede _,
                    Request.Export _,
                    Request.Screen _,
                    Request.Introduce _,
                    Request.Supersede _ -> caller.requireMember(nameOf(request));
        }
    }

    private void checkCommand(HostCaller caller, Command.OfClient command) {
        switch (command) {
            case Command.Submit submit -> checkSubmit(caller, submit);
            case Command.Cancel _ -> caller.requireQuietly("cancel operation", ANY_ADMIN);
            case Command.Adopt adopt -> checkAdoption(caller, adopt.name(), adopt.cluster());
            case Command.Assign assign -> checkAdoption(caller, assign.name(), assign.cluster());
            case Command.Undrain undrain -> caller.require("undrain host " + undrain.host(), FLEET_ADMIN);
            case Command.Expect expect -> caller.require("add host " + expect.host(), FLEET_ADMIN);
            case Command.RemoveHost remove -> caller.require("remove host " + remove.host(), FLEET_ADMIN);
            case Command.Invite invite -> caller.require("merge the fleet of " + invite.host(), FLEET_ADMIN);
            case Command.MarkCopy _ -> caller.requireMember("mark copy");
            default -> throw noRule(command);
        }
    }

    private void checkOperate(HostCaller caller, HostPacket.Operate request) {
        String target = request.member() == null ? "" : " member " + request.member();
        String action = "replica " + labelOf(request.operation()) + target;
        caller.requireQuietly(action, Permission.onWholeGroup(AccessRole.ADMIN, request.group()));
        if (request.operation() == HostPacket.Operation.RESTORE) {
            caller.requireQuietly(action, FLEET_ADMIN);
        }
        if (!request.via().stream().allMatch(isKnownHost)) {
            caller.requireQuietly(action + " via " + String.join(",", request.via()), FLEET_ADMIN);
        }
        checkCluster(caller, action, request.group(), request.cluster());
        caller.requireAdminOf(action, List.of(request.group()));
    }

    private void checkAdoption(HostCaller caller, String name, ClusterId cluster) {
        String action = "adopt cluster " + cluster;
        caller.requireQuietly(action, Permission.onWholeGroup(AccessRole.ADMIN, name));
        checkCluster(caller, action, name, cluster);
        caller.requireAdminOf(action, List.of(name));
    }

    /**
     * Requires the fleet's admin role if the cluster belongs to another group than the named one. The metadata records
     * deletions and recoveries by cluster id alone, so the request would affect that other group.
     */
    private void checkCluster(HostCaller caller, String action, String name, ClusterId cluster) {
        if (caller.isGranted(FLEET_ADMIN)) {
            return;
        }
        boolean hasOtherName = metadata.get()
                .allGroups()
                .anyMatch(group ->
                        group.cluster().equals(cluster) && !group.name().equals(name));
        if (hasOtherName) {
            caller.requireQuietly(action, FLEET_ADMIN);
        }
    }

    private void checkSubmit(HostCaller caller, Command.Submit submit) {
        Goal goal = submit.goal();
        String kind = labelOf(goal.kind());
        if (goal.movesReplicas() || !goal.hosts().isEmpty()) { // the controller drains the hosts of any goal
            caller.require((kind + " " + String.join(",", goal.hosts())).strip(), FLEET_ADMIN);
            return;
        }
        String action = goal.kind() == Goal.Kind.DELETE_CLUSTER ? kind + " " + goal.clusters() : kind + " groups";
        // Clients choose negative tokens. Any other token could be mistaken for the id of another caller's operation.
        boolean mayEqualAnId = submit.token() >= 0;
        boolean restores = goal.kind() == Goal.Kind.RESTORE || !goal.backups().isEmpty();
        if (mayEqualAnId || restores) {
            caller.requireQuietly(action, FLEET_ADMIN);
        }
        caller.requireAdminOf(action, goal.names());
    }

    private static String nameOf(Request<?> request) {
        return request.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    }

    private static String labelOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static AccessDeniedException noRule(Object request) {
        return new AccessDeniedException("Access denied: no rule allows the request "
                + request.getClass().getSimpleName() + ".");
    }
}
