package flare.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import flare.metadata.Command;
import flare.metadata.CommandTypes;
import flare.metadata.FeatureLevel;
import flare.metadata.wire.Operation;
import flare.metadata.wire.Operation.CommandCase;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRules;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CommandSpecsTest {

    @Test
    void everyCommandAndEveryWireFieldHasASpec() {
        assertThat(CommandSpecs.all()).<Class<?>>map(CommandSpec::type).containsExactlyInAnyOrder(CommandTypes.all());
        assertThat(CommandSpecs.all())
                .map(CommandSpec::wireCase)
                .containsExactlyInAnyOrderElementsOf(EnumSet.complementOf(EnumSet.of(CommandCase.COMMAND_NOT_SET)));
    }

    /** Reading builds the command's mapper, which throws an error if a component has no field. */
    @Test
    void everyComponentOfEveryCommandHasAField() {
        assertThat(CommandSpecs.all())
                .allSatisfy(spec -> assertThat(catchThrowable(() -> spec.read(Operation.getDefaultInstance())))
                        .satisfiesAnyOf(
                                thrown -> assertThat(thrown).isNull(),
                                thrown -> assertThat(thrown).isInstanceOf(MalformedEntryException.class)));
    }

    @Test
    void aLifecycleRuleThatKeepsMoreVersionsThanS3AllowsNeedsLevel13() {
        assertThat(Stream.of(100, 101).map(kept -> {
                    LifecycleRule rule = new LifecycleRule(
                            "a",
                            false,
                            new LifecycleRule.Filter(
                                    LifecycleRule.Form.SINGLE,
                                    Optional.empty(),
                                    Map.of(),
                                    Optional.empty(),
                                    Optional.empty()),
                            Optional.empty(),
                            Optional.of(new LifecycleRule.Noncurrent(Optional.empty(), Optional.of(kept))),
                            Optional.empty(),
                            false,
                            List.of());
                    Command<?> set = new Command.SetLifecycle(
                            new BucketId(1),
                            Optional.of(new LifecycleRules(List.of(rule), LifecycleRules.DEFAULT_MINIMUM_SIZE)));
                    return CommandSpecs.of(set).level(set);
                }))
                .containsExactly(12, 13);
    }

    @Test
    void olderClusterRejectsANewerCommand() {
        Command<?> confirm = new Command.ConfirmTime();
        assertThatThrownBy(() -> CommandSpecs.of(confirm).requireLevel(12, confirm))
                .isInstanceOfSatisfying(
                        FlareException.class,
                        rejection -> assertThat(rejection.fault()).isEqualTo(Fault.NOT_IMPLEMENTED))
                .hasMessageContaining("ConfirmTime needs feature level 13, but the cluster is at level 12")
                .hasMessageContaining("'flare settings set feature-level=" + FeatureLevel.SUPPORTED + "'")
                .hasMessageContaining("cannot roll back");
        CommandSpecs.of(confirm).requireLevel(13, confirm);
    }

    @Test
    void onlyTheCommandsOfTheStartWorkBelowTheBaseline() {
        assertThat(Stream.of(Golden.values())
                        .flatMap(golden -> golden.entry().commands().stream())
                        .<Command<?>>map(Envelope::command)
                        .filter(command -> CommandSpecs.of(command).level(command) < FeatureLevel.BASELINE)
                        .map(command -> command.getClass().getSimpleName()))
                .containsOnly(
                        "OpenSession",
                        "RenewSession",
                        "CloseSession",
                        "ExpireSession",
                        "InitCluster",
                        "RaiseFeatureLevel",
                        "ControlWorker",
                        "SaveCursor");
    }
}
