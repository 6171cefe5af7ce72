package flare.metadata.codec;

import static flare.metadata.codec.GoldenBucketSettings.encryption;
import static flare.metadata.codec.GoldenBucketSettings.lifecycle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.Command;
import flare.metadata.wire.HeaderValue;
import flare.metadata.wire.LifecycleRuleValue;
import flare.metadata.wire.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** During an upgrade, the log must not contain a setting that an older peer would store differently or fail to enforce. */
class BucketSettingLevelsTest {

    private static Operation logged(int clusterLevel, Command<Command.Done> command) {
        Command<Command.Done> allowed = CommandSpecs.of(command).allowedAt(clusterLevel, command);
        return EntryBytes.operation(allowed);
    }

    private static LifecycleRuleValue loggedRule(int clusterLevel, Command.SetLifecycle command) {
        return logged(clusterLevel, command).getSetLifecycle().getRules().getRules(0);
    }

    private static List<String> tagKeys(LifecycleRuleValue rule) {
        return rule.getTagsList().stream().map(HeaderValue::getName).toList();
    }

    @Test
    void lifecycleTagsKeepTheirOrderFromLevel5() {
        assertThat(tagKeys(loggedRule(5, lifecycle(false, "b", "c", "a")))).containsExactly("b", "c", "a");
        assertThat(tagKeys(loggedRule(4, lifecycle(false, "b", "c", "a")))).containsExactly("a", "b", "c");
    }

    @Test
    void anExplicitFalseForDeleteMarkersIsStoredFromLevel5() {
        assertThat(loggedRule(5, lifecycle(true, "a")).getLoneMarkersOff()).isTrue();
        assertThat(loggedRule(4, lifecycle(true, "a"))).isEqualTo(loggedRule(4, lifecycle(false, "a")));
    }

    @Test
    void lifecycleRulesAreStillRejectedBelowLevel4() {
        assertThatThrownBy(() -> logged(3, lifecycle(true, "b", "a"))).hasMessageContaining("needs feature level 4");
        assertThatThrownBy(() -> logged(3, lifecycle(false, "a"))).hasMessageContaining("needs feature level 4");
    }

    @Test
    void blockingCustomerKeysNeedsLevel5() {
        assertThatThrownBy(() -> logged(4, encryption("SSE-C"))).hasMessageContaining("needs feature level 5");
        assertThat(logged(5, encryption("SSE-C")).hasSetDocument()).isTrue();
        assertThat(logged(4, encryption("NONE")).hasSetDocument()).isTrue();
    }
}
