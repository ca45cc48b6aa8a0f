package dev.pando.recipes;

/** How a test reaches a recipe. */
enum Route {
    MEMBER,
    CLIENT
}
