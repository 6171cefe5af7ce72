package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.Operation;
import flare.model.user.UserInfo;
import java.util.List;

/** Specs of the commands for users and their keys and policies. */
final class UserSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.CreateUser.class, Operation::getCreateUser).with(Trait.GROWS),
            CommandSpec.of(Command.RemoveUser.class, Operation::getRemoveUser),
            CommandSpec.of(Command.EnableUser.class, Operation::getEnableUser),
            CommandSpec.of(Command.AddUserKey.class, Operation::getAddUserKey).with(Trait.GROWS),
            CommandSpec.of(Command.DeclareUserKey.class, Operation::getDeclareUserKey)
                    .with(Trait.GROWS),
            CommandSpec.of(Command.RemoveUserKey.class, Operation::getRemoveUserKey),
            CommandSpec.of(Command.EnableUserKey.class, Operation::getEnableUserKey),
            CommandSpec.of(Command.SetUserPolicy.class, Operation::getSetUserPolicy)
                    .since(set -> PolicyLevel.of(set.document()))
                    .checked(UserSpecs::check));

    private UserSpecs() {}

    private static void check(Command.SetUserPolicy set) {
        int length = set.document().map(document -> document.bytes().length).orElse(0);
        CommandCheck.require(length <= UserInfo.MAX_POLICY_BYTES, "size of policy " + set.name(), length);
    }
}
