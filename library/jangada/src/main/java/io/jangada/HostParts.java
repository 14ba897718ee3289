package io.jangada;

import io.jangada.api.ClusterId;
import io.jangada.api.Protection;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.SharedTransport;
import io.jangada.storage.LogOptions;
import io.jangada.transport.AddressReader;

/** The settings and the parts that the groups of a host share. */
record HostParts(
        ClusterId cluster,
        NodeId self,
        String address,
        AddressReader addressReader,
        Protection protection,
        Timing timing,
        Limits limits,
        Options options,
        LogOptions logOptions,
        HostEnvironment environment,
        GroupCatalog catalog,
        HostStores stores,
        SharedTransport transport,
        Transport carrier,
        int startThreads) {
    /** Returns the default settings of a group. */
    NodeSettings nodeSettings() {
        NodeSettings settings = NodeSettings.forManyGroups();
        settings.name(self, address);
        settings.timing = timing;
        settings.limits = limits;
        settings.options = options;
        return settings;
    }

    /** Returns the default stores of a group. */
    StoreSettings storeSettings() {
        StoreSettings settings = new StoreSettings();
        settings.use(stores);
        settings.logOptions = logOptions;
        return settings;
    }
}
