package flare.s3.op;

import flare.model.BucketLock;
import flare.model.BucketLock.DefaultRetention;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.object.BucketService;
import flare.object.ObjectService;
import flare.object.ObjectService.VersionRef;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.route.HeaderList;
import flare.s3.wire.LockHeaders;
import flare.s3.wire.ObjectHeaders;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import flare.s3.wire.XmlWriter;
import flare.util.xml.XmlElement;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Handlers for a bucket's Object Lock configuration and for the retention and legal hold of a version. */
public final class ObjectLockHandler {

    private static final String BYPASS_ACTION = "s3:BypassGovernanceRetention";

    private final BucketService service;
    private final BucketHandlers buckets;
    private final ObjectService objects;
    private final DocumentBody bodies;

    public ObjectLockHandler(
            BucketService service, BucketHandlers buckets, ObjectService objects, DocumentBody bodies) {
        this.service = service;
        this.buckets = buckets;
        this.objects = objects;
        this.bodies = bodies;
    }

    static boolean bypassesGovernance(AuthorizedRequest request, String key) {
        String bypass = request.head().headers().first(HeaderList.BYPASS).orElse("");
        return bypass.strip().equalsIgnoreCase("true")
                && request.permissions().otherActions().allow(BYPASS_ACTION, key);
    }

    public CompletionStage<HttpResponse> get(BucketRef name) {
        return buckets.respond(name, bucket -> {
            BucketLock lock = bucket.lock()
                    .orElseThrow(() -> S3Errors.notConfigured(Fault.NO_OBJECT_LOCK, name, "Object Lock configuration"));
            return Responses.xml(200, document(lock));
        });
    }

    static byte[] document(BucketLock lock) {
        return XmlWriter.document("ObjectLockConfiguration", out -> {
            out.element("ObjectLockEnabled", "Enabled");
            lock.defaultRetention().ifPresent(retention -> write(out, retention));
        });
    }

    private static void write(XmlWriter out, DefaultRetention retention) {
        out.open("Rule");
        out.open("DefaultRetention");
        out.element("Mode", retention.mode().name());
        if (retention.days() > 0) {
            out.element("Days", Integer.toString(retention.days()));
        } else {
            out.element("Years", Integer.toString(retention.years()));
        }
        out.close();
        out.close();
    }

    public CompletionStage<HttpResponse> put(BucketRef name, AuthorizedRequest request) {
        return bodies.read(request).thenCompose(document -> {
            BucketLock lock = parse(document);
            return buckets.withBucket(
                    name,
                    bucket -> service.when(name.condition())
                            .setObjectLock(bucket.id(), lock)
                            .thenApply(done -> Responses.empty(200)));
        });
    }

    static BucketLock parse(byte[] document) {
        XmlElement root = XmlElement.parse(document, "ObjectLockConfiguration").allowOnly("ObjectLockEnabled", "Rule");
        if (!root.value("ObjectLockEnabled").equals("Enabled")) {
            throw XmlElement.malformed("ObjectLockEnabled must be Enabled. Object Lock cannot be disabled");
        }
        return new BucketLock(root.child("Rule").map(ObjectLockHandler::parseDefaultRetention));
    }

    private static DefaultRetention parseDefaultRetention(XmlElement rule) {
        XmlElement retention =
                rule.allowOnly("DefaultRetention").only("DefaultRetention").allowOnly("Mode", "Days", "Years");
        Mode mode = mode(retention);
        Optional<XmlElement> days = retention.child("Days");
        Optional<XmlElement> years = retention.child("Years");
        if (days.isPresent() == years.isPresent()) {
            throw XmlElement.malformed("DefaultRetention must have exactly one of Days and Years");
        }
        return days.isPresent()
                ? new DefaultRetention(mode, period("Days", days.get(), BucketLock.MAX_DAYS), 0)
                : new DefaultRetention(mode, 0, period("Years", years.get(), BucketLock.MAX_YEARS));
    }

    private static int period(String unit, XmlElement element, int max) {
        String text = element.text().strip();
        boolean isNumber = text.matches("-?[0-9]{1,9}");
        int number = isNumber ? Integer.parseInt(text) : 0;
        if (number < 1 || number > max) {
            throw S3Errors.invalid(unit, text, "between 1 and " + max);
        }
        return number;
    }

    private static Mode mode(XmlElement parent) {
        return LockHeaders.parseMode(parent.only("Mode").text())
                .orElseThrow(() -> XmlElement.malformed("Mode must be GOVERNANCE or COMPLIANCE"));
    }

    public CompletionStage<HttpResponse> retention(VersionRef object) {
        return lockResponse(
                object,
                lock -> lock.retention()
                        .map(retention -> XmlWriter.document("Retention", out -> {
                            out.element("Mode", retention.mode().name());
                            out.element("RetainUntilDate", LockHeaders.formatDate(retention.until()));
                        })));
    }

    public CompletionStage<HttpResponse> putRetention(VersionRef object, AuthorizedRequest request) {
        return bodies.read(request).thenCompose(document -> {
            XmlElement root = XmlElement.parse(document, "Retention").allowOnly("Mode", "RetainUntilDate");
            Optional<Retention> retention = root.children().isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Retention(
                            mode(root),
                            LockHeaders.parseDate(root.only("RetainUntilDate").text())
                                    .orElseThrow(() -> XmlElement.malformed(
                                            "RetainUntilDate must be " + LockHeaders.DATE_FORMAT))));
            boolean bypass = bypassesGovernance(request, object.key().text());
            return request.permissions()
                    .lockCheck()
                    .allow(new VersionLock(retention, Optional.empty()))
                    .thenCompose(allowed -> objects.setRetention(object, retention, bypass))
                    .thenApply(ObjectLockHandler::okResponse);
        });
    }

    public CompletionStage<HttpResponse> legalHold(VersionRef object) {
        return lockResponse(
                object,
                lock -> lock.legalHold()
                        .map(on -> XmlWriter.document("LegalHold", out -> out.element("Status", on ? "ON" : "OFF"))));
    }

    public CompletionStage<HttpResponse> putLegalHold(VersionRef object, AuthorizedRequest request) {
        return bodies.read(request).thenCompose(document -> {
            boolean on = switch (XmlElement.parse(document, "LegalHold")
                    .allowOnly("Status")
                    .value("Status")) {
                case "ON" -> true;
                case "OFF" -> false;
                default -> throw XmlElement.malformed("Status must be ON or OFF");
            };
            return request.permissions()
                    .lockCheck()
                    .allow(new VersionLock(Optional.empty(), Optional.of(on)))
                    .thenCompose(allowed -> objects.setLegalHold(object, on))
                    .thenApply(ObjectLockHandler::okResponse);
        });
    }

    /** @param document renders the version's lock setting, or returns empty if the setting is absent */
    private CompletionStage<HttpResponse> lockResponse(
            VersionRef object, Function<VersionLock, Optional<byte[]>> document) {
        return buckets.withBucket(object.bucket(), bucket -> {
            if (bucket.lock().isEmpty()) {
                throw S3Errors.notConfigured(Fault.INVALID_REQUEST, object.bucket(), "Object Lock configuration");
            }
            return objects.head(object.in(bucket)).thenApply(info -> {
                byte[] xml = document.apply(info.extras().lock())
                        .orElseThrow(() -> new FlareException(
                                Fault.NO_VERSION_LOCK, "Object " + object.key() + " has no Object Lock configuration"));
                return Responses.xml(200, xml).addHeaders(ObjectHeaders.version(info));
            });
        });
    }

    private static HttpResponse okResponse(ObjectInfo info) {
        return Responses.empty(200).addHeaders(ObjectHeaders.version(info));
    }
}
