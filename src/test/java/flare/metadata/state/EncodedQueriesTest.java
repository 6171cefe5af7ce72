package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Query;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.QueryCodec;
import flare.metadata.state.ReplicatedState.Position;
import java.lang.reflect.Proxy;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EncodedQueriesTest {

    @Test
    void encodingChangesNoResultOfARandomState() throws Exception {
        ModelState model = new ModelState();
        ReplicatedState remote = (ReplicatedState) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicatedState.class}, (proxy, method, arguments) -> {
                    Query<?> query = (Query<?>) arguments[0];
                    return QueryCodec.decodeResponse(query, QueryCodec.respond(QueryCodec.encode(query), model::query));
                });
        RandomCommands commands = new RandomCommands(new Random(1), model);
        for (int index = 1; index <= 200; index++) {
            model.apply(
                    new Position(1, index),
                    LogTime.of(1_000_000L + index),
                    index == 1 ? commands.firstEntry() : commands.entry(1));
        }

        assertThat(StateDump.of(remote, model.blobs.all.keySet(), model.sessions.all.keySet()))
                .containsExactlyInAnyOrderEntriesOf(
                        StateDump.of(model, model.blobs.all.keySet(), model.sessions.all.keySet()));
    }
}
