package flare.object.common;

import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.DiskClass;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.lifecycle.StorageClasses;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Chooses the disk class for new data. In a cluster without classes, this reads no metadata. */
public record ClassChoice(ObjectEnvironment environment) {

    /** Fails if the class has too few disks. The local state suffices, because the request has just looked up its bucket. */
    public CompletionStage<DiskClass> choose(BucketId bucket, ObjectAttributes attributes) {
        return hasClasses()
                ? environment.metadata().readStale(new Query.ChooseClass(bucket, StorageClasses.of(attributes)))
                : CompletableFuture.completedFuture(DiskClass.DEFAULT);
    }

    /** Returns true if a copy with these attributes belongs on the disks that hold the source. */
    public CompletionStage<Boolean> mayShare(ObjectInfo source, BucketId bucket, ObjectAttributes attributes) {
        return hasClasses()
                ? choose(bucket, attributes)
                        .thenCompose(chosen ->
                                environment.metadata().readStale(new Query.IsInClass(source.version(), chosen)))
                : CompletableFuture.completedFuture(true);
    }

    public boolean hasClasses() {
        return environment.cluster().get().declared().isPresent();
    }
}
