package flare.warmup;

import java.util.List;

/**
 * A request as it is sent, and the status that it must get.
 *
 * @param name for who has to find out why it got another
 * @param writes its bytes, cut where a client would send them apart
 * @param awaitsContinue whether what follows the first write waits for "100 Continue"
 * @param every in one of so many rounds it is sent
 */
record Request(String name, List<byte[]> writes, boolean awaitsContinue, int status, int every) {

    Request every(int rounds) {
        return new Request(name, writes, awaitsContinue, status, rounds);
    }

    boolean isAnsweredWithoutBody() {
        return name.startsWith("HEAD ");
    }
}
