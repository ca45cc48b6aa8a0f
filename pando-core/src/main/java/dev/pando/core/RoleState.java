package dev.pando.core;

/** The volatile state that belongs to one role. It is discarded when the role changes. */
abstract class RoleState extends ByValue {
    abstract RoleState copy();
}
