package flare.admin.minio;

import flare.admin.UserImports;
import flare.admin.json.user.UserImportRequest;
import flare.admin.json.user.UserImportResult.Entry;
import flare.admin.json.user.UserImportResult.Kind;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The call of {@code mc admin cluster iam import}. MinIO's response has no place for the report, so it goes to the log. */
record ImportCall(UserImports imports) {

    static final String PATH = "import-iam";

    private static final Logger LOG = LoggerFactory.getLogger(ImportCall.class);

    CompletionStage<HttpResponse> run(AdminRequest request) {
        return imports.run(new UserImportRequest(request.body(), null, null), false)
                .thenApply(result -> {
                    result.entries().stream()
                            .filter(entry -> entry.kind() != Kind.CHANGE)
                            .forEach(entry -> LOG.warn("The import differs from MinIO for {}", entry.describe()));
                    List<Entry> missing = result.entries(Kind.MISSING);
                    if (!missing.isEmpty()) {
                        throw new FlareException(
                                Fault.INVALID_REQUEST,
                                "The import is incomplete, and `flare user import` shows the full report. First problem: "
                                        + missing.getFirst().describe());
                    }
                    return AdminResponses.json(AdminResponses.object());
                });
    }
}
