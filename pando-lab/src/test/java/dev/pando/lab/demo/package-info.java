@NullMarked
package dev.pando.lab.demo;

import org.jspecify.annotations.NullMarked;
