package dev.pando.campaigns.explore;

/**
 * The delivery guarantees of the explored network. In every mode, any message may be lost.
 *
 * @hidden Internal.
 * @since 0.1
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public enum Network {
    /** Messages between two members arrive in the order sent. A message that is overtaken is lost. */
    ORDERED,

    /** Messages arrive in any order, at most once each. */
    UNORDERED,

    /** Messages arrive in any order, any number of times, and arbitrarily late. */
    REPEATING
}
