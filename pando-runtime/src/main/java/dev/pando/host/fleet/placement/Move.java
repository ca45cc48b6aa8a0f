package dev.pando.host.fleet.placement;

/** Moves a group's voter, or its leadership, from one host to another. */
public record Move(String group, String from, String to) {}
