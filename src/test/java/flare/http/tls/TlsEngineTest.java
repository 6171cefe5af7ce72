package flare.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.testing.Seed;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.apache.pekko.util.ByteString;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsEngineTest {

    private final Random random = new Random(Seed.VALUE);
    private final List<NodeCertificate.Seed> seeds = List.of(new NodeCertificate.Seed("test", new byte[32]));
    private final NodeCertificate certificate = NodeCertificate.derived(() -> seeds, Clock.systemUTC());

    @Test
    void connectionsThatShareAThreadSeeOnlyTheirOwnBytes() throws SSLException {
        List<Connection> open = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            open.add(new Connection(i % 2 == 0, engine(true, i / 2 % 2 == 0), engine(false, i < 4)));
        }
        List<Connection> all = List.copyOf(open);

        for (int steps = 0; !open.isEmpty() && steps < 100_000; steps++) {
            open.get(random.nextInt(open.size())).advance();
            open.removeIf(connection -> connection.received.size() >= connection.abortAt);
        }

        assertThat(open).isEmpty();
        all.forEach(connection -> assertThat(connection.received.toArray())
                .isEqualTo(connection.sent.take(connection.received.size()).toArray()));
    }

    @ParameterizedTest
    @CsvSource({"false, 100", "true, 100", "true, 50000"})
    void receiverWithNothingToSendReportsACorruptRecord(boolean isNative, int offset) throws SSLException {
        Connection connection = new Connection(true, engine(true, true), engine(false, isNative));
        byte[] records = connection.client.encrypt().toArray();
        records[offset] ^= 1;
        connection.server.receive(ByteString.fromArray(records));

        assertThatThrownBy(() -> {
                    connection.server.decrypt();
                    for (int steps = 0; steps < 5; steps++) {
                        handshake(connection.server, connection.client);
                    }
                })
                .isInstanceOf(SSLException.class);
    }

    /** Earlier releases and platforms without BoringSSL use the JDK's engine, so all combinations must work. */
    private TlsEngine engine(boolean isClient, boolean isNative) {
        if (isNative) {
            SSLEngine engine = isClient ? certificate.clientEngine("node", 1) : certificate.engine();
            assertThat(NativeTls.isNative(engine)).isEqualTo(OpenSsl.isAvailable());
            return new TlsEngine(engine);
        }
        SSLEngine engine = DerivedAuthority.createKeys(seeds).context().createSSLEngine();
        engine.setUseClientMode(isClient);
        engine.setNeedClientAuth(true);
        return new TlsEngine(engine);
    }

    private final class Connection {

        private final TlsEngine client;
        private final TlsEngine server;
        private final int abortAt;
        private ByteString sent = ByteString.emptyByteString();
        private ByteString inTransit = ByteString.emptyByteString();
        private ByteString received = ByteString.emptyByteString();

        Connection(boolean completes, TlsEngine client, TlsEngine server) throws SSLException {
            this.client = client;
            this.server = server;
            client.begin();
            server.begin();
            for (int steps = 0; steps < 50; steps++) {
                handshake(client, server);
                handshake(server, client);
            }
            while (sent.size() < 400_000) {
                byte[] piece = new byte[randomSize()];
                random.nextBytes(piece);
                sent = sent.concat(ByteString.fromArray(piece));
            }
            client.send(sent);
            abortAt = completes ? sent.size() : random.nextInt(sent.size());
        }

        void advance() throws SSLException {
            if (client.hasOutput()) {
                inTransit = inTransit.concat(client.encrypt());
            } else if (server.needsInput()) {
                int count = randomSize();
                server.receive(inTransit.take(count));
                inTransit = inTransit.drop(count);
            } else {
                received = received.concat(server.decrypt());
            }
        }
    }

    private int randomSize() {
        return 1 + random.nextInt(1 << random.nextInt(20));
    }

    private static void handshake(TlsEngine own, TlsEngine other) throws SSLException {
        if (own.status() == HandshakeStatus.NEED_WRAP) {
            other.receive(own.handshakeRecords());
        } else if (!own.runTask() && !own.needsInput()) {
            assertThat(own.decrypt().size()).isZero();
        }
    }
}
