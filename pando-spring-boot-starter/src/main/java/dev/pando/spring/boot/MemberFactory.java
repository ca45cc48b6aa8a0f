package dev.pando.spring.boot;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.RegisteredMachine;
import dev.pando.internal.service.ShutdownInterrupt;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.SpringProperties;

/**
 * Starts the application's member, and closes it after all beans that depend on it. If the member fails, sets the
 * application's liveness to {@link LivenessState#BROKEN}, so that a supervisor such as Kubernetes restarts the
 * application.
 */
final class MemberFactory implements FactoryBean<Member>, InitializingBean, DisposableBean {
    private static final Logger log = LoggerFactory.getLogger(MemberFactory.class);

    private final PandoProperties properties;
    private final RaftOptions options;
    private final ApplicationEventPublisher events;

    /** Whether {@code pando.listen} is set. A peer listens on its own port otherwise, not on the default. */
    private final boolean isListenSet;

    /** Null unless the application uses the JDBC driver. */
    private final @Nullable SharedDriver driver;

    private @Nullable Member member;

    MemberFactory(
            PandoProperties properties,
            RaftOptions options,
            ApplicationEventPublisher events,
            boolean isListenSet,
            @Nullable String driverUrl) {
        this.driver = driverUrl == null ? null : new SharedDriver(driverUrl);
        this.isListenSet = isListenSet;
        this.properties = properties;
        this.options = properties.leaveOnStop() ? options.leaveOnClose() : options;
        this.events = events;
    }

    @Override
    public void afterPropertiesSet() {
        if (driver != null && driver.isClient()) {
            log.info("This instance starts no Pando member, because spring.datasource.url is a client's URL.");
            member = AbsentMember.of(driver);
            return;
        }
        Member started = isTrainingRun() ? startStandIn() : ShutdownInterrupt.during(this::start);
        member = started.self().isWitness() ? WitnessBean.of(started) : started;
        started.closed().whenComplete((done, failure) -> {
            if (failure != null) {
                broken(started, failure);
            }
        });
    }

    /** Returns whether Spring will halt the JVM once all beans exist. Spring does not read this from the environment. */
    private static boolean isTrainingRun() {
        return "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
    }

    /** Starts a disposable member, so that beans can use their state machines while they are created. */
    private Member startStandIn() {
        log.info(
                "This is a training run. Pando uses an empty in-memory member, not the configured cluster or data directory.");
        RaftOptions standIn = Raft.options().ephemeral().maxEntryBytes(options.maxEntryBytes());
        for (RegisteredMachine<?, ?> machine : options.machines()) {
            standIn = register(standIn, machine);
        }
        return standIn.start("127.0.0.1:0");
    }

    private static <C, R> RaftOptions register(RaftOptions options, RegisteredMachine<C, R> machine) {
        return options.machine(machine.type(), machine.factory());
    }

    private void broken(Member stopped, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        log.error("Pando member {} has failed and stopped. Restart the application.", stopped.self(), cause);
        AvailabilityChangeEvent.publish(events, cause, LivenessState.BROKEN);
    }

    /**
     * Starts the member. Without {@code pando.peers}, {@code pando.found} or {@code pando.join} it only resumes existing
     * data, so an unmounted disk cannot create a new cluster.
     */
    private Member start() {
        if (properties.found() && !properties.join().isEmpty()) {
            throw new InvalidConfigurationPropertyValueException(
                    "pando.found",
                    true,
                    "pando.found creates a cluster, and pando.join names an existing one. Remove one of the two.");
        }
        if (driver != null) {
            return driver.start(options, properties, isListenSet);
        }
        RaftOptions own = ConfiguredOptions.withWitness(options, properties);
        if (!own.peers().isEmpty()) {
            return isListenSet ? own.run(properties.listen()) : own.run();
        }
        if (properties.found()) {
            return own.start(properties.listen());
        }
        return properties.join().isEmpty()
                ? own.resume(properties.listen())
                : own.join(properties.listen(), properties.join());
    }

    @Override
    public @Nullable Member getObject() {
        return member;
    }

    @Override
    public Class<?> getObjectType() {
        return Member.class;
    }

    @Override
    public void destroy() {
        Member running = member;
        if (running != null) {
            running.close();
        }
        if (running != null && driver != null) {
            driver.stop();
        }
    }
}
