package dev.pando.jdbc.internal.store;

import dev.pando.MachineContext;
import dev.pando.service.Service;
import dev.pando.service.TransactionalStore;
import dev.pando.service.store.StoreProvider;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import java.sql.Connection;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Opens a {@link DriverStore} on a member. Immutable.
 *
 * @param options apply to the handlers of declared commands
 * @param onOpen receives each store that the member opens. It opens another whenever it rebuilds its database
 * @param committedLevel returns the protocol level that the member knows to be committed. Any thread calls it
 */
public record DriverProvider(
        Service service, DatabaseOptions options, Consumer<DriverStore> onOpen, IntSupplier committedLevel)
        implements TransactionalStore<Connection, Connection>, StoreProvider<Connection, Connection> {
    @Override
    public Object provider() {
        return this;
    }

    @Override
    public DriverProvider forService(Service declared) {
        if (!declared.name().equals(DriverService.SERVICE.name())) {
            throw new IllegalArgumentException("The driver's database cannot hold the state of " + declared
                    + ". Add your commands and queries to PandoDriver.service() instead.");
        }
        return new DriverProvider(declared, options, onOpen, committedLevel);
    }

    @Override
    public boolean isShared() {
        return true;
    }

    @Override
    public int lastMigration() {
        return 0;
    }

    @Override
    public DriverStore open(MachineContext context) {
        DeclaredExtensions.Use declared = DeclaredExtensions.OF_PROCESS.useIn(context.directory());
        context.closeIfFactoryFails(declared);
        DatabaseOptions extended = options.with(declared.extensions.and(options.extensions()));
        DriverStore store = new DriverStore(context, service, extended, committedLevel);
        store.onClose(declared::close);
        onOpen.accept(store);
        return store;
    }
}
