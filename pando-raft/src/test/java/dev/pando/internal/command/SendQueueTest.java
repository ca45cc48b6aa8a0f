package dev.pando.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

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

    @Test
    void urgentCommandOvertakesOnlyOtherThreads() {
        queue.add(new Command("put", 1, false));
        queue.add(new Command("release", 1, true));
        queue.add(new Command("renew", 2, true));
        queue.addFirst(new Command("retry", 2, false));

        assertThat(Stream.generate(queue::remove).limit(4).map(Command::name))
                .containsExactly("retry", "renew", "put", "release");
        assertThat(queue.poll()).isNull();
    }

    @Test
    void threadOvertakesAgainOnceItsCommandsAreSentOrWithdrawn() {
        IntStream.rangeClosed(1, 4).forEach(caller -> queue.add(new Command("put", caller, false)));
        queue.add(new Command("renew", 5, true));
        queue.remove();

        queue.remove();
        queue.add(new Command("renew", 1, true));
        queue.remove(new Command("put", 2, false));
        queue.add(new Command("renew", 2, true));
        queue.removeIf(command -> command.caller() == 3);
        queue.add(new Command("renew", 3, true));

        assertThat(queue).extracting(Command::caller).containsExactly(1, 2, 3, 4);
    }

    @Test
    void urgentFloodDoesNotStarveOtherCommands() {
        queue.add(new Command("put", 1, false));
        for (int i = 0; i < SendQueue.MAX_OVERTAKES; i++) {
            queue.add(new Command("renew", 2, true));
            assertThat(queue.remove().name()).isEqualTo("renew");
        }

        queue.add(new Command("renew", 2, true));

        assertThat(queue.remove().name()).isEqualTo("put");
    }
}
