package dev.pando.campaigns.explore;

import java.util.Arrays;

/**
 * A global state of the explored cluster: the state of each member, the in-flight messages and the
 * {@link SafetyHistory}, each as the int id under which it is interned. Instances are mutable and reused as scratch
 * space.
 */
final class World {
    /** Each member's state, as numbered by {@link LocalSteps}. */
    final int[] members;

    /** The history, as numbered by {@link Histories}. */
    int history;

    /** How much of the {@link Bounds} has been used; see {@link Budget}. */
    int used;

    /** The numbers of the in-flight messages, in send order. The first {@link #messageCount} elements are valid. */
    int[] messages = new int[64];

    int messageCount;

    World(int members) {
        this.members = new int[members];
    }

    void set(World other) {
        System.arraycopy(other.members, 0, members, 0, members.length);
        history = other.history;
        used = other.used;
        messages = messages.length < other.messageCount ? other.messages.clone() : messages;
        System.arraycopy(other.messages, 0, messages, 0, other.messageCount);
        messageCount = other.messageCount;
    }

    boolean has(int message) {
        return hasBefore(messageCount, message);
    }

    /** Returns whether the message is among the first {@code position} in-flight messages. */
    boolean hasBefore(int position, int message) {
        for (int i = 0; i < position; i++) {
            if (messages[i] == message) {
                return true;
            }
        }
        return false;
    }

    /** Removes the first occurrence of the message, if any. */
    void remove(int message) {
        for (int i = 0; i < messageCount; i++) {
            if (messages[i] == message) {
                removeAt(i);
                return;
            }
        }
    }

    void removeAt(int position) {
        messageCount--;
        System.arraycopy(messages, position + 1, messages, position, messageCount - position);
    }

    void add(int message) {
        if (messageCount == messages.length) {
            messages = Arrays.copyOf(messages, 2 * messageCount);
        }
        messages[messageCount++] = message;
    }
}
