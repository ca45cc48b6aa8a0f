package dev.pando.host.mux;

import dev.pando.core.membership.MemberId;

/** One run of a host. A restart, or a copy of the data directory, has the same id and another incarnation. */
record HostProcess(MemberId id, long incarnation) {}
