package flare.metadata.codec;

import flare.metadata.wire.KeyPairValue;
import flare.metadata.wire.UserProfileValue;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.util.Optional;

/** Converts user profiles and credentials to and from Protocol Buffers. */
public final class UserCodec {

    private UserCodec() {}

    public static UserProfileValue encode(UserProfile profile) {
        UserProfileValue.Builder encoded = UserProfileValue.newBuilder()
                .setId(profile.id().value())
                .setName(profile.name().value());
        profile.displayName().ifPresent(encoded::setDisplayName);
        profile.email().ifPresent(encoded::setEmail);
        return encoded.build();
    }

    public static UserProfile decode(UserProfileValue profile) {
        return new UserProfile(
                new CanonicalId(profile.getId()),
                new UserName(profile.getName()),
                profile.hasDisplayName() ? Optional.of(profile.getDisplayName()) : Optional.empty(),
                profile.hasEmail() ? Optional.of(profile.getEmail()) : Optional.empty());
    }

    public static KeyPairValue encode(AccessCredentials pair) {
        return KeyPairValue.newBuilder()
                .setAccessKey(pair.accessKey())
                .setSecret(pair.secret())
                .build();
    }

    public static AccessCredentials decode(KeyPairValue pair) {
        return new AccessCredentials(pair.getAccessKey(), pair.getSecret());
    }
}
