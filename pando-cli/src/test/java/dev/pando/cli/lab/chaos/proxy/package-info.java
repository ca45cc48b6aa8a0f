@NullMarked
package dev.pando.cli.lab.chaos.proxy;

import org.jspecify.annotations.NullMarked;
