package dev.pando.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * An urgent command, such as the renewal of a lease, may overtake queued commands, but not those of its own thread.
 * Each command here has a name and the number of its calling thread.
 */
class SendQueueTest {
    private final SendQueue<Command> queue = new SendQueue<>();

    private record Command(String name, int caller, boolean isUrgent) implements InflightWindow.Item {
        @Override
        public byte[] payload() {
            return new byte[0];
        }

        @Override
        public int machine() {
            return 1;
        }

        @Override
        public boolean markSent() {
            return true;
        }
    }

    private static Command ordinary(String name, int caller) {
        return new Command(name, caller, false);
    }

    private static Command urgent(String name, int caller) {
        return new Command(name, caller, true);
    }

    @Test
    void urgentCommandOvertakesOnlyOtherThreads() {
        queue.add(ordinary("put", 1));
        queue.add(urgent("release", 1));
        queue.add(urgent("renew", 2));
        queue.addFirst(ordinary("retry", 2));

        assertThat(Stream.generate(queue::remove).limit(4).map(Command::name))
                .containsExactly("retry", "renew", "put", "release");
        assertThat(queue.poll()).isNull();
    }

    @Test
    void threadOvertakesAgainOnceItsCommandsAreSentOrWithdrawn() {
        IntStream.rangeClosed(1, 4).forEach(caller -> queue.add(ordinary("put", caller)));
        queue.add(urgent("renew", 5));
        queue.remove(); // thread 5's renewal
        queue.remove(); // thread 1's put
        queue.add(urgent("renew", 1));
        queue.remove(ordinary("put", 2));
        queue.add(urgent("renew", 2));
        queue.removeIf(command -> command.caller() == 3);
        queue.add(urgent("renew", 3));

        // The three renewals are ahead of thread 4's put.
        assertThat(queue).extracting(Command::caller).containsExactly(1, 2, 3, 4);
    }

    @Test
    void urgentFloodDoesNotStarveOtherCommands() {
        queue.add(ordinary("put", 1));
        for (int i = 0; i < SendQueue.MAX_OVERTAKES; i++) {
            queue.add(urgent("renew", 2));
            assertThat(queue.remove().name()).isEqualTo("renew");
        }

        queue.add(urgent("renew", 2));

        assertThat(queue.remove().name()).isEqualTo("put");
    }
}
