/** A Spring Boot application that knows of Pando only through its URL. */
package dev.pando.jdbc.bank;
