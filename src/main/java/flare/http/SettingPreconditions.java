package flare.http;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The HTTP side of conditional changes to a setting. A read returns an ETag if the setting is stored, and a write may
 * send If-Match or If-None-Match.
 *
 * @param etags looks up the current ETag of a setting
 */
public record SettingPreconditions(Function<SettingRef, CompletionStage<Optional<String>>> etags) {

    /**
     * Returns the ETag header. Read the setting only afterwards, because an ETag that is newer than the value would let
     * the client overwrite a change that it has not seen.
     */
    public CompletionStage<Optional<HttpHeader>> etagHeader(SettingRef setting) {
        return etags.apply(setting).thenApply(found -> found.map(etag -> RawHeader.create("ETag", '"' + etag + '"')));
    }

    /**
     * Evaluates the headers of a write, and fails with PRECONDITION_FAILED. The result must be submitted with the write,
     * which repeats the check atomically. It is empty if the request has no precondition.
     */
    public CompletionStage<Optional<SettingCondition>> check(SettingRef setting, Headers headers) {
        Optional<EntityTags> ifMatch = headers.joined("if-match").map(EntityTags::parse);
        Optional<EntityTags> ifNoneMatch = headers.joined("if-none-match").map(EntityTags::parse);
        if (ifMatch.isEmpty() && ifNoneMatch.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return etags.apply(setting).thenApply(etag -> {
            if (ifMatch.isPresent()
                    && etag.filter(ifMatch.get()::matchesStrongly).isEmpty()) {
                throw failure("If-Match", "the setting has changed since it was read");
            }
            if (ifNoneMatch.isPresent()
                    && etag.filter(ifNoneMatch.get()::matchesWeakly).isPresent()) {
                throw failure("If-None-Match", "the setting already exists");
            }
            return Optional.of(new SettingCondition(setting, etag));
        });
    }

    private static FlareException failure(String header, String reason) {
        return new FlareException(Fault.PRECONDITION_FAILED, "The " + header + " precondition failed: " + reason)
                .with(Conditions.CONDITION, header);
    }
}
