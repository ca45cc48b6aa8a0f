package dev.pando.runtime.read;

import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Asks which index reads have to see, once for all of this member's callers that want to know at the same time. An answer holds for reads
 * that began before the question was put (§6.4); who comes while others are under way belongs to the next. Owned by the node's loop.
 */
public final class ReadIndexBatcher {
    /** So that who reads beside somebody else need not wait for two answers; more would cost more than they spare. */
    private static final int MOST_UNDER_WAY = 2;

    /** Asks the leader, or its rules where this member leads. */
    public interface Way {
        void ask(Consumer<Packet> answer);
    }

    private final Way way;

    /** An answer that takes longer may be lost: others don't wait for it. */
    private final int patienceTicks;

    private List<Consumer<Packet>> waiting = new ArrayList<>();

    /** Questions that are not answered. */
    private final List<Question> underWay = new ArrayList<>();

    private static final class Question {
        /** Who is told the answer. */
        private List<Consumer<Packet>> asking;

        private int ticks;

        private Question(List<Consumer<Packet>> asking) {
            this.asking = asking;
        }
    }

    public ReadIndexBatcher(Way way, int patienceTicks) {
        this.way = way;
        this.patienceTicks = patienceTicks;
    }

    /** @param answer hears the leader's answer, or a refusal, with any request id */
    public void add(Consumer<Packet> answer) {
        waiting.add(answer);
        askIfDue();
    }

    public void tick() {
        underWay.forEach(question -> question.ticks++);
        askIfDue();
    }

    /** The leader is connected again: what was asked before, or its answer, is lost. */
    public void askAgain() {
        List<Consumer<Packet>> all = new ArrayList<>();
        for (Question lost : underWay) {
            all.addAll(lost.asking);
            lost.asking = List.of();
        }
        underWay.clear();
        all.addAll(waiting);
        waiting = all;
        askIfDue();
    }

    private void askIfDue() {
        if (!waiting.isEmpty() && awaited() < MOST_UNDER_WAY) {
            Question question = new Question(waiting);
            waiting = new ArrayList<>(waiting.size());
            underWay.add(question);
            way.ask(answer -> answered(question, answer));
        }
    }

    /** Those that others wait for. */
    private int awaited() {
        int awaited = 0;
        for (Question question : underWay) {
            awaited += question.ticks < patienceTicks ? 1 : 0;
        }
        return awaited;
    }

    private void answered(Question question, Packet answer) {
        underWay.remove(question);
        question.asking.forEach(one -> one.accept(answer));
        askIfDue();
    }
}
