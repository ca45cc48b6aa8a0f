package dev.pando.campaigns.explore;

/** The delivery guarantees of the explored network. In every mode, any message may be lost. */
public enum Network {
    /** Messages between two members arrive in the order sent. A message that is overtaken is lost. */
    ORDERED,

    /** Messages arrive in any order, at most once each. */
    UNORDERED,

    /** Messages arrive in any order, any number of times, and arbitrarily late. */
    REPEATING
}
