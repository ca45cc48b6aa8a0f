/** Runs requests through a real connection pool, and disturbs them as an application server does. */
package dev.pando.jdbc.pool;
