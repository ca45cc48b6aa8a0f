/**
 * {@code pando demo}: appends to a cluster of real processes while its leader is killed and members join and leave,
 * then verifies the members' Raft logs. Each line of an input file becomes one entry, and several clients, called
 * senders, share the lines. {@link dev.pando.lab.demo.Demo} runs the default scenario, and
 * {@link dev.pando.lab.demo.ShardsDemo} the one on a sharded map.
 * {@link dev.pando.lab.demo.ScenarioRun} runs the others, which consist of {@link dev.pando.lab.demo.Rounds}.
 */
@NullMarked
package dev.pando.lab.demo;

import org.jspecify.annotations.NullMarked;
