/**
 * The faults of all runs with a simulated operator.
 *
 * <p>Only the simulated operator destroys a quorum. With {@code --operator}, most seeds lose a majority, recover, and
 * bring the lost machines back. The operator also acts at random times, wisely or not, between crashes, pauses and
 * partitions. Its steps are the planned faults {@code disaster} and {@code operator-action}, so a failing seed shrinks
 * and replays like any other.
 *
 * <p>{@code OperatorCheck} defines the checks of these runs, such as {@code NoSilentLoss}. Each run ends by following
 * the remedies that Pando reports, which must lead to a healthy cluster.
 */
@NullMarked
package dev.pando.campaigns.operator;

import org.jspecify.annotations.NullMarked;
