package dev.pando.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.pando.RaftOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The runtime's packages form layers: each may use only the earlier packages that it names, so there is no cycle. */
@Tag("slow")
final class RuntimeArchitectureTest {
    private static final String RUNTIME = "dev.pando.runtime.";
    private static final String INTERNAL = "dev.pando.internal";

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages("dev.pando.runtime", INTERNAL);

    /** Each package, in layer order, with the packages that it may use. */
    private static final Map<String, List<String>> MAY_USE = new LinkedHashMap<>();

    /** The parts of the layer {@code statemachine}. Each may use only those before it. */
    private static final List<String> STATE_MACHINE_PACKAGES = List.of(
            "statemachine.instance",
            "statemachine.halt",
            "statemachine.lifecycle",
            "statemachine.result",
            "statemachine.snapshot",
            "statemachine.remedy",
            "statemachine.overdue",
            "statemachine.query",
            "statemachine.evaluation",
            "statemachine",
            "statemachine.cleanup",
            "statemachine.offline");

    static {
        usesAllAbove("internal");
        usesAllAbove("env");
        usesAllAbove("context");
        usesAllAbove("metrics");
        usesAllAbove("health");
        usesBaseAnd("peer");
        usesBaseAnd("log");
        usesBaseAnd("session");
        usesBaseAnd("catalog", "peer");
        usesBaseAnd("append", "peer", "session", "catalog");
        usesBaseAnd("snapshot", "log", "session");
        usesBaseAnd("archive", "snapshot");
        usesBaseAnd("divergence", "peer");
        usesBaseAnd("statemachine", "log", "session", "catalog", "append", "snapshot", "divergence");
        usesBaseAnd("read", "statemachine");
        usesBaseAnd("leadership", "peer", "append");
        usesBaseAnd("membership", "peer", "catalog", "append", "leadership");
        usesBaseAnd("recovery", "peer");
        usesBaseAnd("repair", "peer", "snapshot", "statemachine", "divergence", "recovery");
        usesBaseAnd("quiescence");
        usesAllAbove("authorization");
        usesAllAbove("node");
        usesAllAbove("local");
        usesAllAbove("bootstrap");
        usesAllAbove("offline");
    }

    private static void usesAllAbove(String layer) {
        MAY_USE.put(layer, List.copyOf(MAY_USE.keySet()));
    }

    private static void usesBaseAnd(String layer, String... others) {
        List<String> used = Stream.concat(
                        Stream.of("internal", "env", "context", "metrics", "health"), Stream.of(others))
                .toList();
        assertThat(MAY_USE.keySet()).as("the layers before %s", layer).containsAll(used);
        MAY_USE.put(layer, used);
    }

    @Test
    void everyPackageIsALayer() {
        assertThat(CLASSES.stream().map(RuntimeArchitectureTest::layer).distinct())
                .containsExactlyInAnyOrderElementsOf(MAY_USE.keySet());
    }

    @Test
    void eachLayerUsesOnlyTheLayersThatItNames() {
        List<String> violations = new ArrayList<>();
        for (JavaClass origin : CLASSES) {
            for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                String from = layer(origin);
                String to = layer(dependency.getTargetClass());
                if (MAY_USE.containsKey(to)
                        && !to.equals(from)
                        && !MAY_USE.getOrDefault(from, List.of()).contains(to)) {
                    violations.add(dependency.getDescription());
                }
            }
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void eachStateMachinePackageUsesOnlyThoseBeforeIt() {
        List<String> violations = CLASSES.stream()
                .filter(origin -> layer(origin).equals("statemachine"))
                .flatMap(origin -> origin.getDirectDependenciesFromSelf().stream())
                .filter(dependency -> position(dependency.getTargetClass()) > position(dependency.getOriginClass()))
                .map(Dependency::getDescription)
                .toList();
        assertThat(violations).isEmpty();
    }

    @Test
    void onlyTheListedClassesUseTheWholeNode() {
        Stream<String> users = CLASSES.get(RUNTIME + "node.NodeComponents").getDirectDependenciesToSelf().stream()
                .map(dependency -> dependency.getOriginClass().getName())
                .map(name -> name.replace(RUNTIME, "").replaceFirst("[$].*", ""));

        assertThat(users.distinct())
                .as("a component receives its collaborators, or a small interface for one that is created later")
                .containsExactlyInAnyOrder(
                        "bootstrap.InitialCheckpoint",
                        "bootstrap.MemberBootstrap",
                        "bootstrap.MemberShutdown",
                        "bootstrap.NodeStarter",
                        "local.LocalLog",
                        "local.LocalMember",
                        "local.LocalSessions",
                        "node.ClusterSurvey",
                        "node.CommitPipeline",
                        "node.ComponentCycle",
                        "node.ConnectionAcceptor",
                        "node.LeaderRequestRouter",
                        "node.NodeComponents",
                        "node.PacketRouter",
                        "node.PeerWiring",
                        "node.QuiescingNode",
                        "node.RaftNode",
                        "node.SessionProxy",
                        "node.SessionWiring",
                        "node.StateChangeNotifier",
                        "node.StatusPublisher");
    }

    @Test
    void onlyTheEntryPointsUseRaftOptions() {
        Stream<String> users = CLASSES.stream()
                .flatMap(origin -> origin.getDirectDependenciesFromSelf().stream())
                .filter(dependency -> dependency.getTargetClass().isEquivalentTo(RaftOptions.class))
                .map(dependency -> dependency.getOriginClass().getName())
                .map(name -> name.replace(RUNTIME, "").replaceFirst("[$].*", ""));

        assertThat(users.distinct())
                .as("RaftOptions starts members, so the rest of the runtime reads NodeOptions")
                .containsExactlyInAnyOrder(
                        "bootstrap.FailoverRehearsal",
                        "bootstrap.MemberBootstrap",
                        "bootstrap.MemberLauncher",
                        "bootstrap.OptionsConverter",
                        "bootstrap.PeerLauncher",
                        "local.LocalMember",
                        "offline.LocalRecovery");
    }

    /** Returns the index of a type's package in {@link #STATE_MACHINE_PACKAGES}, or -1. */
    private static int position(JavaClass type) {
        return STATE_MACHINE_PACKAGES.indexOf(type.getPackageName().replace(RUNTIME, ""));
    }

    private static String layer(JavaClass type) {
        if (position(type) >= 0) {
            return "statemachine";
        }
        String name = type.getPackageName();
        return name.startsWith(INTERNAL) ? "internal" : name.replace(RUNTIME, "");
    }
}
