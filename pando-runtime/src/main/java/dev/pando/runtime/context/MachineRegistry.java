package dev.pando.runtime.context;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.RegisteredMachine;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.internal.LongMap;
import dev.pando.internal.format.MachineKinds;
import dev.pando.internal.service.CommandRewriter;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state machines that this member was started with. Immutable, so any thread may use it. */
public final class MachineRegistry {
    /** Empty if the log is raw. */
    private final List<RegisteredMachine<?, ?>> machines;

    private final LongMap<MachineType<?, ?>> byId = new LongMap<>();
    private final LongMap<CommandRewriter> rewriters = new LongMap<>();

    public MachineRegistry(List<RegisteredMachine<?, ?>> machines) {
        this.machines = List.copyOf(machines);
        for (RegisteredMachine<?, ?> spec : machines) {
            byId.put(spec.type().id(), spec.type());
            if (spec.factory() instanceof CommandRewriter rewriter) {
                rewriters.put(spec.type().id(), rewriter);
            }
        }
    }

    /** Returns what a leader appends for a state machine's valid payloads. */
    public List<byte[]> forLog(int machine, List<byte[]> payloads) {
        CommandRewriter rewriter = rewriters.get(machine);
        return rewriter == null
                ? payloads
                : payloads.stream().map(rewriter::forLog).toList();
    }

    /**
     * Returns whether two members may register one name with these kinds. An application may start or stop stating the
     * kind of its own state machine, but that state machine is never a recipe.
     */
    public static boolean areCompatible(String kind, String other) {
        if (MachineKinds.isTransactional(kind) != MachineKinds.isTransactional(other)) {
            return false;
        }
        return kind.equals(other) || ((kind.isEmpty() || other.isEmpty()) && !(kind + other).startsWith("pando/"));
    }

    /** Returns whether a call that states one kind may use a state machine of another. */
    public static boolean acceptsCall(String stated, String kind) {
        return stated.isEmpty() || areCompatible(MachineKinds.forCalls(stated), MachineKinds.forCalls(kind));
    }

    /** Returns whether a member that has registered these state machines can run one of the catalog. */
    public static boolean includes(List<Packet.MachineRef> registered, CatalogEntry entry) {
        for (Packet.MachineRef own : registered) { // runs for every append packet
            if (own.name().equals(entry.name()) && areCompatible(own.kind(), entry.kind())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether no state machine is registered, so that the application uses the log directly. */
    public boolean isRaw() {
        return machines.isEmpty();
    }

    /** Returns the registered type with this id, or null. */
    public @Nullable MachineType<?, ?> type(int id) {
        return byId.get(id);
    }

    /** Returns the names, kinds and versions that this member states to others. */
    public List<Packet.MachineRef> refs() {
        return machines.stream()
                .map(spec -> new Packet.MachineRef(
                        spec.type().name(), spec.type().kind(), spec.type().version()))
                .toList();
    }

    /** Returns the version with which a state machine is registered; 0 if it is not registered. */
    public static int versionIn(List<Packet.MachineRef> registered, String name) {
        for (Packet.MachineRef own : registered) {
            if (own.name().equals(name)) {
                return own.version();
            }
        }
        return 0;
    }

    /** Describes the registered state machines whose code is older than their active version; null if there are none. */
    public static @Nullable String outdated(List<CatalogEntry> catalog, List<Packet.MachineRef> registered) {
        String text = catalog.stream()
                .filter(entry -> entry.version() > 0 && !entry.isRetired() && includes(registered, entry))
                .filter(entry -> versionIn(registered, entry.name()) < entry.version())
                .map(entry -> outdated(entry.name(), entry.version(), versionIn(registered, entry.name())))
                .collect(Collectors.joining(" "));
        return text.isEmpty() ? null : text;
    }

    public static String outdated(String name, int active, int supported) {
        return "The cluster has activated version " + active + " of state machine '" + name
                + "', but this member supports only version " + supported
                + ". Run a release of the application that declares version " + active
                + " or higher (MachineType.withVersion).";
    }

    /**
     * Returns why a client's call does not fit this member's state machines, or null if it does. Clients cannot call
     * the built-in state machine.
     *
     * @param machine the id that the call carries
     * @param target the state machine that the client means, or null if it has not stated one
     */
    public @Nullable String mismatch(int machine, Packet.@Nullable MachineRef target) {
        MachineType<?, ?> registered = type(machine);
        if (registered != null) {
            return target == null ? null : mismatch(registered, target);
        }
        String wanted = target == null ? "with id " + machine : describe(target.name(), target.kind());
        return withRegistered("This member has no state machine " + wanted
                + ". Correct the name, or register the state machine on every member.");
    }

    private @Nullable String mismatch(MachineType<?, ?> registered, Packet.MachineRef target) {
        if (!registered.name().equals(target.name())) {
            return withRegistered("This member has no state machine " + describe(target.name(), target.kind())
                    + "; its id belongs to " + describe(registered.name(), registered.kind())
                    + ". Correct the name.");
        }
        if (!acceptsCall(target.kind(), registered.kind())) {
            return withRegistered("The call is for state machine " + describe(target.name(), target.kind())
                    + ", but this member has " + describe(registered.name(), registered.kind())
                    + ". Use the type that the members registered, or another name.");
        }
        return null;
    }

    private static String describe(String name, String kind) {
        return "'" + name + "' " + (kind.isEmpty() ? "without a kind" : "of kind '" + kind + "'");
    }

    private String withRegistered(String problem) {
        String registered = machines.stream()
                .map(RegisteredMachine::type)
                .map(type -> type.kind().isEmpty() ? type.name() : type.name() + " (" + type.kind() + ")")
                .collect(Collectors.joining(", "));
        return problem + " Registered state machines: " + (registered.isEmpty() ? "none" : registered) + ".";
    }

    /** Returns the catalog of a cluster whose members all have these state machines. */
    public List<CatalogEntry> asCatalog() {
        return machines.stream()
                .map(spec -> new CatalogEntry(spec.type().name(), spec.type().kind(), false))
                .toList();
    }

    public String machineNames() {
        return names(machines.stream().map(RegisteredMachine::type));
    }

    /** Returns why the application cannot use a type on this member, or null if that type is registered. */
    public @Nullable String whyUnusable(MachineType<?, ?> type) {
        MachineType<?, ?> own = type(type.id());
        if (own == null || !own.name().equals(type.name())) {
            return withRegistered("has no state machine '" + type.name()
                    + "'. Register it with RaftOptions.machine on all members before they start.");
        }
        if (!MachineKinds.forCalls(own.kind()).equals(MachineKinds.forCalls(type.kind()))) {
            return "has state machine " + describe(own.name(), own.kind()) + ", but the call is for "
                    + describe(type.name(), type.kind()) + ". Check the name, and the type that it is used with.";
        }
        return areSame(own.commands(), type.commands()) && areSame(own.results(), type.results())
                ? null
                : "has registered state machine '" + type.name() + "' with other codecs. Keep its MachineType in a"
                        + " constant, and pass that both to RaftOptions.machine and here.";
    }

    /** {@link Codec}'s factory methods return a new, stateless instance each time. */
    private static boolean areSame(Codec<?> codec, Codec<?> other) {
        return codec.equals(other)
                || (codec.getClass() == other.getClass() && codec.getClass().getEnclosingClass() == Codec.class);
    }

    public static String names(Stream<? extends MachineType<?, ?>> types) {
        String names = types.map(MachineType::name).collect(Collectors.joining(", "));
        return names.isEmpty() ? "none" : names;
    }
}
