/**
 * JUnit 5 tests that an implementation of one of Pando's extension points must pass. Extend a contract in your own test
 * sources, with JUnit Jupiter and AssertJ as test dependencies.
 */
@NullMarked
package dev.pando.testkit.contract;

import org.jspecify.annotations.NullMarked;
