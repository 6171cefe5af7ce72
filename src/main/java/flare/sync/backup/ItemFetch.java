package flare.sync.backup;

import flare.metadata.backup.BackupException;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Bundle;
import flare.sync.backup.files.BundleReader;
import flare.sync.backup.files.Item;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Repository;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Downloads the wanted items of some bundles, several bundles at a time. Damage costs only the items that it hits. */
final class ItemFetch {

    private static final int MAX_DAMAGE = 100;

    /** Takes the items of one bundle. Several receivers run at the same time. */
    interface Receiver {
        /** @param offset the position of the item's bytes in the bundle */
        void receive(Item item, BundleReader bundle, long offset) throws IOException;

        default void finish() throws IOException {}
    }

    interface Filter {
        boolean wants(Item.Id id) throws IOException;
    }

    private final Repository repository;
    private final BackupKey key;
    private final Filter filter;
    private final Set<String> damage = new ConcurrentSkipListSet<>();

    ItemFetch(Repository repository, BackupKey key, Filter filter) {
        this.repository = repository;
        this.key = key;
        this.filter = filter;
    }

    /** Returns descriptions of the first damage that it has met. */
    List<String> run(List<Bundle> bundles, Function<Bundle, Receiver> receivers) throws IOException {
        Map<Name, List<Bundle>> byIndex =
                bundles.stream().collect(Collectors.groupingBy(Bundle::index, TreeMap::new, Collectors.toList()));
        try (Transfers transfers = new Transfers()) {
            for (Map.Entry<Name, List<Bundle>> group : byIndex.entrySet()) {
                Map<Bundle, List<Item>> index = Catalog.readIndex(repository, group.getKey());
                for (Bundle bundle : group.getValue()) {
                    transfers.submit(() -> fetch(bundle, index.get(bundle), receivers.apply(bundle)));
                }
            }
            transfers.await();
        }
        return List.copyOf(damage);
    }

    /** @param listed the items according to the index. Without it, the bundle is read from its start. */
    private void fetch(Bundle bundle, @Nullable List<Item> listed, Receiver receiver) throws IOException {
        try (BundleReader reader = new BundleReader(repository, key, bundle)) {
            long offset = 0;
            for (int position = 0; offset < bundle.bytes(); position++) {
                Item item = listed == null ? reader.item(offset) : listed.get(position);
                if (filter.wants(item.id())) {
                    receive(item, reader, offset, receiver);
                }
                offset += item.bundleBytes();
            }
        } catch (BackupException e) {
            record(e);
        }
        receiver.finish();
    }

    private void receive(Item item, BundleReader reader, long offset, Receiver receiver) throws IOException {
        try {
            // Only the header in the bundle is authenticated.
            if (!reader.item(offset).equals(item)) {
                throw new BackupException("an index lists " + item + " at the wrong place");
            }
            receiver.receive(item, reader, offset + Item.HEADER_BYTES);
        } catch (BackupException e) {
            record(e);
        }
    }

    private void record(BackupException failure) {
        if (damage.size() < MAX_DAMAGE) {
            damage.add(String.valueOf(failure.getMessage()));
        }
    }
}
