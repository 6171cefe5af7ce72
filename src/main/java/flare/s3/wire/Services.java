package flare.s3.wire;

import flare.auth.iam.UserService;
import flare.auth.ldap.LdapDirectory;
import flare.auth.oidc.Providers;
import flare.object.BucketService;
import flare.object.MultipartService;
import flare.object.ObjectService;
import flare.object.ReclaimableSpace;
import flare.sync.events.listen.ChangeReaders;
import java.util.Optional;

public record Services(
        ObjectService objects,
        BucketService buckets,
        MultipartService uploads,
        ReclaimableSpace reclaimable,
        ChangeReaders changes,
        UserService users,
        Providers providers,
        Optional<LdapDirectory> directory) {}
