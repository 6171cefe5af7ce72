package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import org.junit.jupiter.api.Test;

class HandlerTableTest {

    @Test
    void eachCommandHasOne() {
        assertThat(EntryApplier.HANDLERS.types()).containsExactlyInAnyOrder(Command.class.getPermittedSubclasses());
    }
}
