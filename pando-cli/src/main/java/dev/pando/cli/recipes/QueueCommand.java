package dev.pando.cli.recipes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.RaftException;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.options.PathConverter;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.ParentCommand;
import dev.pando.cli.support.Recipe;
import dev.pando.cli.support.TerminalText;
import dev.pando.http.json.Json;
import dev.pando.recipes.QueueItem;
import dev.pando.recipes.QueueStatus;
import dev.pando.recipes.ReplicatedQueue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The subcommands of {@code pando queue}, which work on a {@link ReplicatedQueue}. They are nested in this base class,
 * which selects the queue. {@link Parent} is {@code pando queue} itself.
 *
 * <p>A worker takes an item for a limited time, the lease, and receives a token with which it renews the lease,
 * finishes the item or gives it back. An item that reaches the queue's delivery limit without being finished becomes a
 * dead letter, which stays aside until it is requeued or discarded.
 */
public abstract class QueueCommand extends RecipeCommand {
    @Option(
            names = "--queue",
            paramLabel = "NAME",
            split = ",",
            hideParamSyntax = true,
            description = "The queue's name. Default: the cluster's only queue.")
    private List<String> names = List.of();

    private QueueCommand(CliContext environment) {
        super(environment);
    }

    final ReplicatedQueue open() {
        return ReplicatedQueue.of(client(), choose(Recipe.QUEUE, names));
    }

    final void checkTtl(Duration ttl) {
        if (ttl.compareTo(Duration.ofMillis(1)) < 0) {
            throw usageError("--ttl must be at least 1ms");
        }
    }

    static ObjectNode json(QueueItem item) {
        ObjectNode line = Json.object().put("id", item.id()).put("takes", item.takes());
        Json.putBytes(line, "value", item.bytes());
        return line;
    }

    private static final class Lease {
        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "The lease, after which the item returns to the queue. Default: 30s.")
        private Duration ttl = Duration.ofSeconds(30);
    }

    private abstract static class OnTakenItem extends QueueCommand {
        @Parameters(
                paramLabel = "TOKEN",
                preprocessor = RejectName.class,
                description = "The token from `take`. Exit with 9 if its lease has ended.")
        private long token;

        OnTakenItem(CliContext environment) {
            super(environment);
        }

        /** Changes the taken item. Returns false if no item is held under the token. */
        abstract boolean change(long token);

        @Override
        protected final void run() {
            boolean isChanged = change(token);
            reportDone(
                    isChanged,
                    ExitCode.CONFLICT,
                    "no item is held under token " + token + ": its lease has ended (see `take --ttl`), the item is"
                            + " already done or given back, or the number is wrong (use the token from this queue's"
                            + " `take`, not the item's id)");
        }
    }

    private abstract static class OnDeadLetter extends QueueCommand {
        @Parameters(
                paramLabel = "ID",
                preprocessor = RejectName.class,
                description = "The dead letter's id. Exit with 8 if there is none.")
        private long id;

        OnDeadLetter(CliContext environment) {
            super(environment);
        }

        /** Changes the dead letter. Returns false if there is none with the id. */
        abstract boolean change(long id);

        @Override
        protected final void run() {
            boolean isChanged = change(id);
            reportDone(isChanged, ExitCode.NOT_FOUND, "there is no dead letter " + id);
        }
    }

    @Command(
            name = "queue",
            synopsisSubcommandLabel = "COMMAND",
            description = "Offers, takes and inspects the items of a work queue.")
    public static final class Parent extends ParentCommand {
        @Override
        public List<Object> subcommands(CliContext environment) {
            return List.of(
                    new Offer(environment),
                    new Take(environment),
                    new Renew(environment),
                    new Done(environment),
                    new GiveBack(environment),
                    new Status(environment),
                    new Limit(environment),
                    new DeadLetters(environment),
                    new Requeue(environment),
                    new Discard(environment));
        }
    }

    @Command(
            name = "offer",
            description = {
                "Adds an item and prints its id.",
                "Write -- before a value that starts with - or @.",
                "With --json: id."
            })
    private static final class Offer extends QueueCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "VALUE",
                description = "The item. Default, or -: standard input, byte for byte.")
        private String value = PathConverter.STANDARD_STREAM;

        Offer(CliContext environment) {
            super(environment);
        }

        @Override
        protected void run() throws IOException {
            ReplicatedQueue queue = open();
            byte[] bytes;
            if (value.equals(PathConverter.STANDARD_STREAM)) {
                bytes = readValue(client().maxEntryBytes());
            } else {
                bytes = value.getBytes(StandardCharsets.UTF_8);
            }
            long id = queue.offer(bytes);
            report(() -> Json.object().put("id", id), id);
        }
    }

    @Command(
            name = "take",
            description = {
                "Takes the first item for a lease, or exits with 8 if there is none.",
                "Prints a line with the token, and then the item as `pando get` prints a value.",
                "An item that cannot be printed goes back to the queue.",
                "With --json: id, takes, value (valueBase64 if not UTF-8) and token."
            })
    private static final class Take extends QueueCommand {
        @Mixin
        private Lease lease = new Lease();

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "How long to wait for an item. Default: 0.")
        private Duration maxWait = Duration.ZERO;

        @Option(names = "--raw", description = "Print no newline after the item.")
        private boolean raw;

        Take(CliContext environment) {
            super(environment);
        }

        @Override
        protected void run() {
            checkTtl(lease.ttl);
            ReplicatedQueue queue = open();
            Optional<QueueItem> taken = take(queue);
            QueueItem item = taken.orElseThrow(() -> new CommandException(ExitCode.NOT_FOUND, "no item is ready"));
            report(() -> json(item).put("token", item.token()), item.token());
            if (!json) {
                environment.out().writeBytes(item.bytes());
                environment.out().print(raw ? "" : "\n");
            }
            Optional<ErrorReport> failure = environment.flushOutput();
            if (failure.isPresent()) {
                giveBack(queue, item, failure.get());
                throw failure.get().toException("item " + item.id() + " went back to the queue");
            }
        }

        private Optional<QueueItem> take(ReplicatedQueue queue) {
            if (maxWait.isZero()) {
                return queue.take(lease.ttl);
            }
            return queue.take(lease.ttl, maxWait);
        }

        /**
         * Returns an item that could not be printed. After its last allowed delivery, that makes it a dead letter, so
         * it is also requeued. Otherwise a worker with a full disk would turn every item into a dead letter.
         */
        private static void giveBack(ReplicatedQueue queue, QueueItem item, ErrorReport outputFailure) {
            try {
                queue.giveBack(item.token());
                long limit = queue.status().deliveryLimit();
                if (limit > 0 && item.takes() >= limit) {
                    queue.requeue(item.id());
                }
            } catch (RaftException e) {
                throw new CommandException(
                        ExitCode.FAILED,
                        outputFailure.message() + ". Item " + item.id() + " returns when its lease ends, or is a dead"
                                + " letter if this was its last delivery, because giving it back failed: "
                                + ErrorReport.of(e).message(),
                        e);
            }
        }
    }

    @Command(
            name = "renew",
            description = {"Restarts the lease of a taken item.", "With --json: done."})
    private static final class Renew extends OnTakenItem {
        @Mixin
        private Lease lease = new Lease();

        Renew(CliContext environment) {
            super(environment);
        }

        @Override
        boolean change(long token) {
            checkTtl(lease.ttl);
            return open().renew(token, lease.ttl);
        }
    }

    @Command(
            name = "done",
            description = {"Removes a taken item permanently.", "With --json: done."})
    private static final class Done extends OnTakenItem {
        Done(CliContext environment) {
            super(environment);
        }

        @Override
        boolean change(long token) {
            return open().done(token);
        }
    }

    @Command(
            name = "give-back",
            description = {"Returns a taken item to the queue.", "With --json: done."})
    private static final class GiveBack extends OnTakenItem {
        @Option(
                names = "--delay",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "How long the item cannot be taken. Default: 0.")
        private Duration delay = Duration.ZERO;

        GiveBack(CliContext environment) {
            super(environment);
        }

        @Override
        boolean change(long token) {
            return open().giveBack(token, delay);
        }
    }

    @Command(
            name = "status",
            description = {
                "Counts the items in each state.",
                "With --json: ready, taken, delayed, deadLetters and deliveryLimit (0 for none)."
            })
    private static final class Status extends QueueCommand {

        Status(CliContext environment) {
            super(environment);
        }

        @Override
        protected boolean isWrite() {
            return false;
        }

        @Override
        protected void run() {
            QueueStatus status = open().status();
            String limit =
                    status.deliveryLimit() == 0 ? "no delivery limit" : "delivery limit " + status.deliveryLimit();
            report(
                    () -> Json.object()
                            .put("ready", status.ready())
                            .put("taken", status.taken())
                            .put("delayed", status.delayed())
                            .put("deadLetters", status.deadLetters())
                            .put("deliveryLimit", status.deliveryLimit()),
                    status.ready() + " ready, " + status.taken() + " taken, " + status.delayed() + " delayed, "
                            + status.deadLetters() + " dead letter(s), "
                            + limit);
        }
    }

    @Command(
            name = "limit",
            description = {
                "Sets how often an item is delivered before it becomes a dead letter.",
                "With --json: deliveryLimit."
            })
    private static final class Limit extends QueueCommand {
        @Parameters(paramLabel = "N", preprocessor = RejectName.class, description = "The limit, or 0 for none.")
        private int limit;

        Limit(CliContext environment) {
            super(environment);
        }

        @Override
        protected void run() {
            open().limitDeliveries(limit);
            report(() -> Json.object().put("deliveryLimit", limit));
        }
    }

    @Command(
            name = "dead-letters",
            description = {
                "Lists the dead letters: id, deliveries and value, separated by tabs.",
                "With --json: id, takes and value (valueBase64 if not UTF-8)."
            })
    private static final class DeadLetters extends QueueCommand {

        DeadLetters(CliContext environment) {
            super(environment);
        }

        @Override
        protected boolean isWrite() {
            return false;
        }

        @Override
        protected void run() {
            ReplicatedQueue queue = open();
            List<QueueItem> page = queue.deadLetters(0, PAGE_SIZE);
            while (!page.isEmpty() && !environment.out().checkError()) {
                for (QueueItem item : page) {
                    report(() -> json(item), item.id(), item.takes(), TerminalText.escapeControls(item.bytes()));
                }
                long lastId = page.get(page.size() - 1).id();
                page = queue.deadLetters(lastId, PAGE_SIZE);
            }
        }
    }

    @Command(
            name = "requeue",
            description = {"Returns a dead letter to the queue.", "With --json: done."})
    private static final class Requeue extends OnDeadLetter {
        Requeue(CliContext environment) {
            super(environment);
        }

        @Override
        boolean change(long id) {
            return open().requeue(id);
        }
    }

    @Command(
            name = "discard",
            description = {"Removes a dead letter permanently.", "With --json: done."})
    private static final class Discard extends OnDeadLetter {
        Discard(CliContext environment) {
            super(environment);
        }

        @Override
        boolean change(long id) {
            return open().discard(id);
        }
    }
}
