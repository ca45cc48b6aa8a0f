/**
 * The client's administration of groups: it enrols hosts, submits operations to their fleet, and follows them. Start
 * with {@link dev.pando.client.groups.RemoteGroups}.
 *
 * <ul>
 *   <li>A <em>fleet</em> is a set of hosts that share replicated <em>metadata</em> about their groups. A host is
 *       <em>enrolled</em> once the metadata lists it and its replicas. A <em>standalone</em> host has no fleet.
 *   <li>A <em>census</em> asks hosts to describe themselves. Each names the other hosts that it knows, its
 *       <em>neighbours</em>.
 *   <li>The <em>anchor</em> is the host of a census that represents the fleet. The client reads the
 *       <em>directory</em> from it: the metadata's list of hosts and groups.
 *   <li>A <em>survey</em> combines the directory with what each host reports about its replicas.
 *   <li>An <em>operation</em> is a job that the fleet's <em>controller</em> runs, such as creating groups or draining a
 *       host. The client submits its <em>goal</em>, and then only follows its progress.
 * </ul>
 *
 * <p>{@link dev.pando.host.agent} defines the terms of recovery, such as owner, orphan, fence, ledger and trash.
 */
@NullMarked
package dev.pando.client.groups;

import org.jspecify.annotations.NullMarked;
