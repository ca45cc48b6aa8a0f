@NullMarked
package dev.pando.cli.lab.demo;

import org.jspecify.annotations.NullMarked;
