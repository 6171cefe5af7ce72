package flare.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import flare.metadata.Command;
import flare.metadata.CommandTypes;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.IdentityCommand;
import flare.metadata.wire.Operation;
import flare.metadata.wire.Operation.CommandCase;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRules;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CommandSpecsTest {

    private static final ChunkId CHUNK = new ChunkId(new BlobId(1, 7), 0);
    private static final NodeId NODE = new NodeId(1);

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
    void olderClusterGetsTheFallbackOfANewerCommand() {
        Command<Command.Done> old = new Command.DropCopy(CHUNK, NODE, OptionalLong.empty());
        for (Command<Command.Done> newer : List.<Command<Command.Done>>of(
                new Command.RetireCopy(CHUNK, NODE, List.of(new NodeId(2)), 3),
                new Command.DropCopy(CHUNK, NODE, OptionalLong.of(5)))) {
            assertThat(CommandSpecs.of(newer).allowedAt(1, newer)).isEqualTo(old);
            assertThat(CommandSpecs.of(newer).allowedAt(2, newer)).isEqualTo(newer);
        }
        assertThat(CommandSpecs.of(old).allowedAt(1, old)).isEqualTo(old);
    }

    @Test
    void websiteConfigurationNeedsLevel8() {
        Command<Command.Done> website = GoldenWebsite.configuration();
        assertThatThrownBy(() -> CommandSpecs.of(website).allowedAt(7, website))
                .hasMessageContaining("needs feature level 8, but the cluster is at level 7");
        assertThat(CommandSpecs.of(website).allowedAt(8, website)).isEqualTo(website);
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
                            Optional.empty());
                    Command<?> set = new Command.SetLifecycle(
                            new BucketId(1),
                            Optional.of(new LifecycleRules(List.of(rule), LifecycleRules.DEFAULT_MINIMUM_SIZE)));
                    return CommandSpecs.of(set).level(set);
                }))
                .containsExactly(4, 13);
    }

    @Test
    void identityCommandsNeedLevel9() {
        for (Envelope envelope : GoldenIdentity.entry().commands()) {
            if (!(envelope.command() instanceof IdentityCommand.CreateUserWithDefaults)) {
                IdentityCommand command = (IdentityCommand) envelope.command();
                assertThatThrownBy(() -> CommandSpecs.of(command).allowedAt(8, command))
                        .hasMessageContaining("needs feature level 9, but the cluster is at level 8");
            }
        }
    }

    @Test
    void olderClusterRejectsACommandWithoutAFallback() {
        Command<Command.Done> drain = new Command.DrainNode(NODE, 3);
        assertThatThrownBy(() -> CommandSpecs.of(drain).allowedAt(1, drain))
                .isInstanceOfSatisfying(
                        FlareException.class,
                        rejection -> assertThat(rejection.fault()).isEqualTo(Fault.NOT_IMPLEMENTED))
                .hasMessageContaining("DrainNode needs feature level 2, but the cluster is at level 1")
                .hasMessageContaining("'flare settings set feature-level=" + FeatureLevel.SUPPORTED + "'")
                .hasMessageContaining("cannot roll back");
        assertThat(CommandSpecs.of(drain).allowedAt(2, drain)).isEqualTo(drain);
    }

    @Test
    void historyCommandsNeedLevel12() {
        assertThat(GoldenHistory.entry().commands())
                .map(Envelope::command)
                .filteredOn(HistoryCommand.class::isInstance)
                .extracting(command -> CommandSpecs.of(command).level(command))
                .containsOnly(12);
    }

    @Test
    void everyUseOfANamedKeyNeedsLevel12() {
        assertThat(GoldenNamedKeys.commands())
                .extracting(command -> CommandSpecs.of(command).level(command))
                .containsOnly(12);
    }
}
