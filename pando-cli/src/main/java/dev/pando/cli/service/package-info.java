/** The commands that call a service and look at its data, without the application's classes. */
@NullMarked
package dev.pando.cli.service;

import org.jspecify.annotations.NullMarked;
