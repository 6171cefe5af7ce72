package flare.auth.iam;

import flare.auth.sigv4.AccessKeyId;
import flare.telemetry.audit.AuditEntry;
import flare.telemetry.audit.AuditField;
import java.util.Optional;

/** Adds the sender of a request to its audit entry. */
public final class AuditIdentity {

    private AuditIdentity() {}

    /**
     * Records the access key that a request claims, and its owner, before the claim is verified. An unknown key is
     * omitted, because it may be a secret key that was entered in the wrong field.
     */
    public static void recordClaim(AuditEntry entry, AccessKeyId accessKey, Optional<Accounts.Account> account) {
        if (account.isPresent()) {
            entry.set(AuditField.ACCESS_KEY, accessKey.text());
            if (account.get().principal() instanceof Principal.User owner) {
                entry.set(AuditField.KEY_OWNER, owner.info().name().value());
            }
            account.get().session().ifPresent(session -> recordSession(entry, session.claims()));
        }
    }

    private static void recordSession(AuditEntry entry, SessionClaims claims) {
        entry.set(AuditField.SESSION_NAME, claims.name().orElse(""));
        if (claims.parent() instanceof SessionClaims.ParentKey parent) {
            entry.set(AuditField.PARENT_ACCESS_KEY, parent.accessKey().text());
        }
    }

    /** Records a principal that has been authenticated. */
    public static void record(AuditEntry entry, Principal principal) {
        if (principal instanceof Principal.User user) {
            recordUser(entry, user.info().name().value());
        } else {
            entry.set(AuditField.IDENTITY, principal instanceof Principal.Root ? "root" : "anonymous");
        }
    }

    public static void record(AuditEntry entry, Login login) {
        record(entry, login.principal());
        login.credentials()
                .ifPresent(known ->
                        entry.set(AuditField.ACCESS_KEY, known.accessKey().text()));
    }

    /** Records an authenticated user. The owner of the key is then omitted, because it is the same user. */
    public static void recordUser(AuditEntry entry, String name) {
        entry.set(AuditField.IDENTITY, "user").set(AuditField.USER, name).set(AuditField.KEY_OWNER, "");
    }

    /** Records an account at an identity provider, whose token has been verified. */
    public static void recordSubject(AuditEntry entry, String provider, String subject) {
        entry.set(AuditField.PROVIDER, provider).set(AuditField.SUBJECT, subject);
    }

    /** Records new credentials, so that their later requests can be traced to this one, and returns them. */
    public static TemporaryCredentials recordIssued(
            AuditEntry entry, SessionRequest request, TemporaryCredentials credentials) {
        entry.set(AuditField.ISSUED_ACCESS_KEY, credentials.accessKey().text())
                .set(AuditField.ISSUED_SESSION_NAME, request.name().orElse(""));
        return credentials;
    }
}
