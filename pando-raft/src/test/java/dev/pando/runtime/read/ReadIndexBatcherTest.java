package dev.pando.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Who shares a question for the index that reads have to see. */
class ReadIndexBatcherTest {
    private static final int PATIENCE = 3;

    /** Questions that were put, the first first. */
    private final List<Consumer<Packet>> put = new ArrayList<>();

    /** Who was told which index. */
    private final List<String> told = new ArrayList<>();

    private final ReadIndexBatcher questions = new ReadIndexBatcher(put::add, PATIENCE);

    private void read(String name) {
        questions.add(answer -> told.add(name + " " + ((Packet.ReadIndexReply) answer).index()));
    }

    private void answer(int question, long index) {
        put.get(question).accept(new Packet.ReadIndexReply(0, index));
    }

    @Test
    void a_read_that_began_after_the_questions_needs_another_one() {
        read("a");
        read("b");
        assertThat(put).hasSize(2);
        read("c");
        read("d");
        assertThat(put).hasSize(2);
        answer(0, 5);
        assertThat(told).containsExactly("a 5");
        assertThat(put).hasSize(3);
        answer(2, 7);
        answer(1, 6);
        assertThat(told).containsExactly("a 5", "c 7", "d 7", "b 6");
        assertThat(put).hasSize(3);
    }

    @Test
    void who_asks_while_others_are_told_is_not_told_with_them() {
        questions.add(answer -> read("later"));
        answer(0, 5);
        assertThat(told).isEmpty();
        answer(1, 6);
        assertThat(told).containsExactly("later 6");
    }

    @Test
    void answers_that_are_lost_keep_nobody_else_waiting() {
        read("a");
        read("b");
        read("c");
        for (int i = 0; i < PATIENCE - 1; i++) {
            questions.tick();
        }
        assertThat(put).hasSize(2);
        questions.tick();
        assertThat(put).hasSize(3);
        answer(2, 7);
        answer(0, 5); // came after all
        assertThat(told).containsExactly("c 7", "a 5");
    }

    @Test
    void what_is_lost_for_long_is_asked_again_too() {
        read("a");
        for (int i = 0; i < 2 * PATIENCE; i++) {
            questions.tick();
        }
        questions.retryAll();
        answer(1, 6);
        assertThat(told).containsExactly("a 6");
    }

    @Test
    void what_was_asked_over_a_connection_that_is_lost_is_asked_again() {
        read("a");
        read("b");
        read("c");
        questions.retryAll();
        assertThat(put).hasSize(3);
        answer(0, 5); // came after all, and is nobody's
        assertThat(told).isEmpty();
        answer(2, 6);
        assertThat(told).containsExactly("a 6", "b 6", "c 6");
        questions.retryAll();
        assertThat(put).hasSize(3);
    }
}
