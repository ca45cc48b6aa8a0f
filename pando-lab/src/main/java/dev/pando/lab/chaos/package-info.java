/**
 * {@code pando chaos}: injects faults into a cluster of real processes while clients use a map, a sharded map or the log,
 * then checks their history. {@link dev.pando.lab.chaos.ChaosRun} coordinates the run,
 * {@link dev.pando.lab.chaos.Nemesis} schedules each {@link dev.pando.lab.chaos.Fault}, a
 * {@link dev.pando.lab.chaos.Network} implements the network faults, and a {@link dev.pando.lab.chaos.Workload}
 * issues and checks the calls. See {@code docs/internals/testing.md}.
 */
@NullMarked
package dev.pando.lab.chaos;

import org.jspecify.annotations.NullMarked;
