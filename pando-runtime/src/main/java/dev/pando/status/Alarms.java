package dev.pando.status;

import dev.pando.Alarm;
import dev.pando.MachinesStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MachineIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Presents {@link RecoveryConflict}s and {@link Dispute}s as alarms: one for each conflict, one for each outvoted
 * member, and one for all other disputes. Stateless.
 */
public final class Alarms {
    private Alarms() {}

    /** @param machines supplies the names of the state machines */
    public static List<Alarm> of(
            List<RecoveryConflict> conflicts, List<Dispute> disputes, Optional<MachinesStatus> machines) {
        if (conflicts.isEmpty() && disputes.isEmpty()) {
            return List.of();
        }
        List<Alarm> alarms = new ArrayList<>();
        conflicts.stream().filter(RecoveryConflict::isRaised).map(Alarms::of).forEach(alarms::add);
        for (MemberId member : outvoted(disputes)) {
            List<Dispute> own = disputes.stream()
                    .filter(dispute -> dispute.outvotes(member))
                    .toList();
            String message = "The results of " + names(own, machines) + " on member " + member.brief()
                    + " differ from those of the other voters, so that member is halted. If only they run a new"
                    + " release, this member may have the only right state: do not replace it, and see \"Settling the"
                    + " alarm\" in the manual. Otherwise, roll back or fix its release, and then replace its state.";
            alarms.add(
                    new Alarm(Alarm.Kind.OUTVOTED, List.of(member), message, "pando replace-state " + member.brief()));
        }
        List<Dispute> open = undecided(disputes);
        if (!open.isEmpty()) {
            alarms.add(disputed(open, machines));
        }
        return alarms;
    }

    private static Alarm of(RecoveryConflict conflict) {
        List<MemberId> members = List.of(conflict.original());
        String original = conflict.original().brief();
        if (conflict.isRivalRecovered()) {
            String message = "Cluster " + conflict.rival() + " was recovered from the data of member " + original
                    + ", which also runs in this cluster. Both clusters may accept writes. To keep the recovered"
                    + " cluster, run `pando give-up-old` through one of its members. To keep this one, stop the"
                    + " recovered cluster's members, and then dismiss the alarm.";
            return new Alarm(Alarm.Kind.RECOVERY_CONFLICT, members, message, "pando dismiss-alarm");
        }
        String message = "This cluster was recovered from the data of member " + original + ", which also runs in the"
                + " old cluster " + conflict.rival() + ". Both clusters may accept writes. If this cluster is only a"
                + " rehearsal, stop its members. Otherwise give up the old cluster.";
        return new Alarm(Alarm.Kind.RECOVERY_CONFLICT, members, message, "pando give-up-old");
    }

    private static Set<MemberId> outvoted(List<Dispute> disputes) {
        return disputes.stream()
                .filter(Dispute::isOutvoted)
                .map(Dispute::peer)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the disputes in which neither member is outvoted. */
    public static List<Dispute> undecided(List<Dispute> disputes) {
        Set<MemberId> outvoted = outvoted(disputes);
        return disputes.stream()
                .filter(dispute -> !outvoted.contains(dispute.holder()) && !outvoted.contains(dispute.peer()))
                .toList();
    }

    public static long countMachines(List<Dispute> disputes) {
        return disputes.isEmpty()
                ? 0
                : disputes.stream().map(Dispute::machine).distinct().count();
    }

    private static Alarm disputed(List<Dispute> disputes, Optional<MachinesStatus> machines) {
        Set<MemberId> members = new TreeSet<>();
        Set<String> pairs = new TreeSet<>();
        for (Dispute dispute : disputes) {
            SortedSet<MemberId> pair = new TreeSet<>(List.of(dispute.holder(), dispute.peer()));
            members.addAll(pair);
            pairs.add(pair.first().brief() + " and " + pair.last().brief());
        }
        String message = "The results of " + names(disputes, machines) + " differ between members "
                + String.join(", and between ", pairs) + ". No majority has decided, so no member is halted. Find out"
                + " whose state is wrong, roll back or fix that member's release, and then replace its state. If all"
                + " states are right, use `pando dismiss-alarm`.";
        return new Alarm(Alarm.Kind.DISPUTED, List.copyOf(members), message, "pando replace-state MEMBER");
    }

    private static String names(List<Dispute> disputes, Optional<MachinesStatus> machines) {
        List<Integer> ids = disputes.stream().map(Dispute::machine).distinct().toList();
        String prefix = ids.size() == 1 ? "state machine " : "state machines ";
        return ids.stream().map(id -> name(id, machines)).collect(Collectors.joining(", ", prefix, ""));
    }

    private static String name(int id, Optional<MachinesStatus> machines) {
        return machines.stream()
                .flatMap(all -> all.details().stream())
                .map(MachinesStatus.MachineStatus::name)
                .filter(name -> MachineIds.of(name) == id)
                .findAny()
                .orElse("#" + id);
    }
}
