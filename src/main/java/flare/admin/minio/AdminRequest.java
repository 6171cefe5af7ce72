package flare.admin.minio;

import com.fasterxml.jackson.databind.JsonNode;
import flare.auth.iam.Principal;
import flare.http.RawTarget;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.UserName;
import flare.s3.wire.S3Request;
import flare.util.Json;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * An authorized request with its body.
 *
 * @param administrator false if the caller may only manage their own access keys
 * @param cipher encrypts the bodies that contain secrets with the caller's secret key
 * @param requireAdministrator checks the credentials again, and fails unless they still belong to an administrator
 */
record AdminRequest(
        S3Request head,
        Principal caller,
        boolean administrator,
        byte[] body,
        BodyCipher.Call cipher,
        Supplier<CompletionStage<?>> requireAdministrator) {

    /** Returns the caller's user name, or empty for root. */
    Optional<UserName> callerName() {
        return caller instanceof Principal.User user ? Optional.of(user.info().name()) : Optional.empty();
    }

    Optional<String> parameter(String name) {
        return parameters(name).stream().findFirst();
    }

    String requireParameter(String name) {
        return parameter(name)
                .orElseThrow(() ->
                        new FlareException(Fault.INVALID_ARGUMENT, "The query parameter '" + name + "' is required"));
    }

    /** Returns the non-empty values of a query parameter. */
    List<String> parameters(String name) {
        return head.target().query().stream()
                .filter(parameter ->
                        parameter.name().equals(name) && !parameter.value().isEmpty())
                .map(RawTarget.Parameter::value)
                .toList();
    }

    Fields fields() {
        return Fields.parse(body);
    }

    CompletionStage<Fields> decryptFields() {
        return cipher.decrypt(body).thenApply(Fields::parse);
    }

    CompletionStage<HttpResponse> respondEncrypted(JsonNode json) {
        return cipher.encrypt(Json.bytes(json))
                .thenApply(bytes -> HttpResponse.create()
                        .withEntity(HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, bytes)));
    }
}
