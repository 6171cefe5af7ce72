package flare.http.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.apache.ratis.thirdparty.io.netty.buffer.UnpooledByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslContextOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslEngine;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.util.ReferenceCountUtil;

/**
 * Mutual TLS 1.3 with the BoringSSL library that Ratis ships. It needs less CPU time than the JDK's implementation, and
 * no JIT warm-up. The garbage collector frees the native memory of the contexts.
 *
 * <p>These engines close both directions when the peer closes one. Nodes do that only to idle connections.
 */
record NativeTls(SslContext server, SslContext client) {

    /** Returns empty if the library does not load on this platform. */
    static Optional<NativeTls> of(PrivateKey key, List<X509Certificate> chain, TrustManager trust) throws SSLException {
        if (!OpenSsl.isAvailable()) {
            return Optional.empty();
        }
        return Optional.of(new NativeTls(
                build(SslContextBuilder.forServer(key, chain).clientAuth(ClientAuth.REQUIRE), trust),
                build(SslContextBuilder.forClient().keyManager(key, chain), trust)));
    }

    private static SslContext build(SslContextBuilder builder, TrustManager trust) throws SSLException {
        return builder.sslProvider(SslProvider.OPENSSL)
                .protocols("TLSv1.3")
                .trustManager(trust)
                // After a delegated task, this engine asks for input even if it has already received the whole
                // handshake.
                .option(OpenSslContextOption.USE_TASKS, false)
                .build();
    }

    SSLEngine serverEngine() {
        return server.newEngine(UnpooledByteBufAllocator.DEFAULT);
    }

    SSLEngine clientEngine() {
        return client.newEngine(UnpooledByteBufAllocator.DEFAULT);
    }

    static boolean isNative(SSLEngine engine) {
        return engine instanceof OpenSslEngine;
    }

    /** Frees the engine's native memory, if it has any. */
    static void release(SSLEngine engine) {
        if (isNative(engine)) {
            ReferenceCountUtil.release(engine);
        }
    }
}
