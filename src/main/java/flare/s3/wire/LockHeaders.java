package flare.s3.wire;

import flare.http.Headers;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.s3.route.HeaderList;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Parses and renders Object Lock values in headers and XML documents. */
public final class LockHeaders {

    public static final String DATE_FORMAT = "an ISO 8601 date such as 2030-12-31T00:00:00Z";

    private LockHeaders() {}

    public static VersionLock of(Headers headers) {
        Optional<String> mode = headers.first(HeaderList.LOCK_MODE);
        Optional<String> until = headers.first(HeaderList.LOCK_UNTIL);
        if (mode.isPresent() != until.isPresent()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    HeaderList.LOCK_MODE + " and " + HeaderList.LOCK_UNTIL + " must be specified together");
        }
        Optional<Retention> retention = mode.map(name -> retention(name, until.orElseThrow()));
        return new VersionLock(retention, headers.first(HeaderList.LOCK_HOLD).flatMap(LockHeaders::parseLegalHold));
    }

    private static Retention retention(String mode, String until) {
        return new Retention(
                parseMode(mode)
                        .orElseThrow(() -> S3Errors.invalid(HeaderList.LOCK_MODE, mode, "GOVERNANCE or COMPLIANCE")),
                parseDate(until).orElseThrow(() -> S3Errors.invalid(HeaderList.LOCK_UNTIL, until, DATE_FORMAT)));
    }

    /** Parses the legal hold header. OFF is treated as absent, because many clients send it with every write. */
    private static Optional<Boolean> parseLegalHold(String text) {
        return switch (text.strip().toUpperCase(Locale.ROOT)) {
            case "ON" -> Optional.of(true);
            case "OFF" -> Optional.empty();
            default -> throw S3Errors.invalid(HeaderList.LOCK_HOLD, text, "ON or OFF");
        };
    }

    public static Optional<Mode> parseMode(String text) {
        return Stream.of(Mode.values())
                .filter(mode -> mode.name().equals(text.strip()))
                .findFirst();
    }

    public static Optional<Instant> parseDate(String text) {
        try {
            return Optional.of(OffsetDateTime.parse(text.strip()).toInstant());
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /**
     * Formats a retention date with its fractional seconds. If they were dropped, a client that waits until the
     * returned time could find the version still locked.
     */
    public static String formatDate(Instant until) {
        return until.toString();
    }

    public static List<HttpHeader> responseHeaders(Optional<Retention> retention, Optional<Boolean> legalHold) {
        List<HttpHeader> headers = new ArrayList<>();
        retention.ifPresent(lock -> {
            headers.add(RawHeader.create(HeaderList.LOCK_MODE, lock.mode().name()));
            headers.add(RawHeader.create(HeaderList.LOCK_UNTIL, formatDate(lock.until())));
        });
        legalHold.ifPresent(on -> headers.add(RawHeader.create(HeaderList.LOCK_HOLD, on ? "ON" : "OFF")));
        return headers;
    }
}
