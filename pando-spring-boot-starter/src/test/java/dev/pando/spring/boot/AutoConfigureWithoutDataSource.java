package dev.pando.spring.boot;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/**
 * Configures an application that has no database. The tests' class path has a connection pool, for which Spring Boot
 * would demand a URL. The two names are those of Spring Boot 3 and 4.
 */
@Retention(RetentionPolicy.RUNTIME)
@EnableAutoConfiguration(
        excludeName = {
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration"
        })
@interface AutoConfigureWithoutDataSource {}
