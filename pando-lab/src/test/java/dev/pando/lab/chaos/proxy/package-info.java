@NullMarked
package dev.pando.lab.chaos.proxy;

import org.jspecify.annotations.NullMarked;
