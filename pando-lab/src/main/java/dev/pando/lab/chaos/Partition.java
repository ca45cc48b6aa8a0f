package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Fault: blocks traffic between some members. Clients can still reach all members. */
record Partition(Network network, Victims victims, Random random) implements Fault {
    private static final int SMALLEST_RING = 4;

    /** The topology of a partition. */
    enum Shape {
        /** One member can neither send nor receive. */
        ISOLATED,
        /** A majority and a minority cannot reach each other. */
        HALVES,
        /** One member can receive but not send. */
        MUTE,
        /** One member can send but not receive. */
        DEAF,
        /** Two groups cannot reach each other, but both can reach one bridge member. */
        BRIDGE,
        /**
         * Each member reaches only its two neighbours, so each sees a different majority. Needs four or more members.
         */
        RING
    }

    @Override
    public Injection inject() throws IOException, InterruptedException {
        List<MemberProcess> all = victims.all();
        List<Shape> shapes = shapes(all.size());
        Shape shape = shapes.get(random.nextInt(shapes.size()));
        boolean firstIsInMajority = random.nextBoolean();
        List<Cut> cuts = cuts(shape, all, firstIsInMajority);
        for (Cut cut : cuts) {
            network.cut(cut.from(), cut.to());
        }
        Set<MemberProcess> affected = victims(shape, all, firstIsInMajority);
        return new Injection(
                "partitioned %s (%s)".formatted(Names.of(affected), shape.name().toLowerCase(Locale.ROOT)),
                affected,
                network::heal);
    }

    /** The shapes that apply to a cluster of this size. */
    static List<Shape> shapes(int members) {
        return Stream.of(Shape.values())
                .filter(shape -> shape != Shape.RING || members >= SMALLEST_RING)
                .toList();
    }

    /** A blocked direction between two members. */
    record Cut(MemberProcess from, MemberProcess to) {}

    /** Returns the directions to block, given all members in random order. */
    static List<Cut> cuts(Shape shape, List<MemberProcess> all, boolean firstIsInMajority) {
        List<Cut> cuts = new ArrayList<>();
        int size = all.size();
        for (int from = 0; from < size; from++) {
            for (int to = 0; to < size; to++) {
                if (from != to && isCut(shape, from, to, size, minority(size, firstIsInMajority))) {
                    cuts.add(new Cut(all.get(from), all.get(to)));
                }
            }
        }
        return cuts;
    }

    private static boolean isCut(Shape shape, int from, int to, int size, Range minority) {
        return switch (shape) {
            case ISOLATED -> from == 0 || to == 0;
            case MUTE -> from == 0;
            case DEAF -> to == 0;
            case HALVES -> minority.has(from) != minority.has(to);
            case BRIDGE -> {
                int bridge = minority.to() % size;
                yield from != bridge && to != bridge && minority.has(from) != minority.has(to);
            }
            case RING -> (to - from + size) % size != 1 && (from - to + size) % size != 1;
        };
    }

    /** The members outside a fully connected majority; all members if there is no such majority. */
    static Set<MemberProcess> victims(Shape shape, List<MemberProcess> all, boolean firstIsInMajority) {
        return switch (shape) {
            case ISOLATED, MUTE, DEAF -> Set.of(all.get(0));
            case HALVES, BRIDGE -> {
                Range minority = minority(all.size(), firstIsInMajority);
                yield Set.copyOf(all.subList(minority.from(), minority.to()));
            }
            case RING -> Set.copyOf(all);
        };
    }

    /** A half-open range of positions in the shuffled member list. */
    private record Range(int from, int to) {
        boolean has(int index) {
            return index >= from && index < to;
        }
    }

    private static Range minority(int size, boolean firstIsInMajority) {
        int count = (size - 1) / 2;
        return firstIsInMajority ? new Range(size - count, size) : new Range(0, count);
    }
}
