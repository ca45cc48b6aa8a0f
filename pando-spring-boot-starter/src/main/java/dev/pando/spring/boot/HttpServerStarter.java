package dev.pando.spring.boot;

import dev.pando.Member;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Creates the lazy HTTP server bean, and keeps the JVM running until the context closes, as Spring's own web servers
 * do.
 *
 * <p>The server starts after all other beans. Otherwise a release that fails later in its start-up would pass the
 * readiness probe, and a rollout would move on to the next member. A training run exits before the server starts.
 */
final class HttpServerStarter implements ApplicationListener<ContextRefreshedEvent>, DisposableBean {
    private static final Logger log = LoggerFactory.getLogger(HttpServerStarter.class);

    private final ApplicationContext context;
    private final CompletableFuture<Void> destroyed = new CompletableFuture<>();

    HttpServerStarter(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (!context.equals(event.getApplicationContext())) {
            return; // the event of a child context
        }
        if (context.getBeanProvider(Member.class).getIfUnique() instanceof AbsentMember) {
            log.info("This instance has no member to serve, so it ignores {}.", HttpConfiguration.LISTEN);
        } else {
            context.getBean(HttpConfiguration.SERVER_BEAN);
        }

        Thread keepAlive = new Thread(destroyed::join, "pando-http-keep-alive");
        keepAlive.setDaemon(false); // the threads of the server and the member are daemons
        keepAlive.start();
    }

    @Override
    public void destroy() {
        destroyed.complete(null);
    }
}
