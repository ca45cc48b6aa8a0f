/**
 * {@code pando chaos}: a cluster of real processes, faults one after the other, clients of the ready map or of the log all the while, and a
 * checker that looks at what these were answered. {@link dev.pando.cli.chaos.ChaosRun} has the whole of it;
 * {@link dev.pando.cli.chaos.Nemesis} decides what happens when, each {@link dev.pando.cli.chaos.Fault} does it, where a
 * {@link dev.pando.cli.chaos.Network} is needed through that; a {@link dev.pando.cli.chaos.Workload} asks, and
 * judges. See {@code docs/chaos.md}.
 */
@NullMarked
package dev.pando.cli.lab.chaos;

import org.jspecify.annotations.NullMarked;
