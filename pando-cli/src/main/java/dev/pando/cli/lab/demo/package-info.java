/**
 * {@code pando demo}: appends to a cluster of real processes while its leader is killed and members join and leave,
 * then verifies the logs. {@link dev.pando.cli.lab.demo.Demo} runs the default scenario.
 * {@link dev.pando.cli.lab.demo.ScenarioRun} runs the others, each of which implements
 * {@link dev.pando.cli.lab.demo.Rounds}.
 */
@NullMarked
package dev.pando.cli.lab.demo;

import org.jspecify.annotations.NullMarked;
