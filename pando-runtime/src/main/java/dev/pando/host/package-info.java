/**
 * Hosting: many groups in one process.
 *
 * <ul>
 *   <li>{@code runtime} starts, stops and stores the replicas of one host.
 *   <li>{@code agent} keeps that host in its fleet, and executes the controller's steps.
 *   <li>{@code fleet} has the fleet's metadata and its controller, which decides where replicas go.
 *   <li>{@code mux} carries the connections of all groups over one link between two processes.
 * </ul>
 */
@NullMarked
package dev.pando.host;

import org.jspecify.annotations.NullMarked;
