/**
 * Runs a Pando member in a Spring Boot application. {@link dev.pando.spring.boot.PandoProperties} lists the properties.
 * The application gets a {@link dev.pando.Member} bean, and a bean for each recipe that it names.
 */
@NullMarked
package dev.pando.spring.boot;

import org.jspecify.annotations.NullMarked;
