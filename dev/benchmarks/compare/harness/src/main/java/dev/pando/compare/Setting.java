package dev.pando.compare;

import java.util.List;

/** A closed-loop workload: the number of appends in flight, the payload size in bytes, and the group size. */
record Setting(int inFlight, int payload, int members) {
    static final int PAYLOAD = 256;
    static final int MEMBERS = 3;

    /** The default payload size at each concurrency. */
    static final List<Setting> RATES = List.of(of(1), of(16), of(256), of(4096));

    static Setting of(int inFlight) {
        return of(inFlight, PAYLOAD);
    }

    static Setting of(int inFlight, int payload) {
        return new Setting(inFlight, payload, MEMBERS);
    }
}
