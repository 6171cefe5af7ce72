package flare.admin.json;

import java.util.List;

/** The JSON of {@code GET /health/ready} and {@code /health/serving}. {@code reasons} explains why the process is not ready. */
public record Readiness(boolean ready, List<String> reasons) {

    public Readiness {
        reasons = List.copyOf(reasons);
    }

    public static Readiness of(List<String> reasons) {
        return new Readiness(reasons.isEmpty(), reasons);
    }

    /** Returns a shortened copy for non-administrators, because the full reasons may contain paths and addresses. */
    public Readiness withoutDetails() {
        return new Readiness(ready, reasons.stream().map(Readiness::headline).toList());
    }

    /** Cuts a reason off at its first colon or semicolon. Returns a generic text if the result would reveal a path. */
    private static String headline(String reason) {
        String headline = reason.split("[:;]", 2)[0];
        return headline.contains("/") || headline.contains("\\") ? "see 'flare status' for the reason" : headline;
    }
}
