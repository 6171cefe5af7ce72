package flare.sync.copy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.sync.client.RemoteException;
import flare.sync.client.RetryPolicy;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FullStoreTest {

    @ParameterizedTest
    @CsvSource({"403, QuotaExceeded", "507, InsufficientStorage"})
    void importStops(int status, String code) {
        RemoteException full = new RemoteException(status, code, "The bucket is full");
        InvocationHandler failing = (proxy, method, arguments) -> {
            throw full;
        };
        Version marker =
                new Version("version-id-number-1", Version.Kind.DELETE_MARKER, 0, "", 0, null, Version.NOT_A_REPLICA);
        KeyPlan plan = KeyPlan.of(
                new KeyVersions("k", List.of(marker)),
                new KeyVersions("k", List.of()),
                KeyPlan.Depth.LISTING,
                Instant.EPOCH);
        Mirror.Limits limits = new Mirror.Limits(1, new RateLimit(Long.MAX_VALUE), RetryPolicy.DEFAULT);
        Mirror mirror = new Mirror(
                stub(Source.class, failing),
                stub(Sink.class, failing),
                limits,
                new Mirror.FailurePolicy(false, failure -> false),
                Clock.systemUTC());
        Mirror.Listener listener = stub(Mirror.Listener.class, (proxy, method, arguments) -> proxy);
        assertThatThrownBy(() -> mirror.run(List.of(plan).iterator(), Mirror.Mode.COPY, listener))
                .isSameAs(full);
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
