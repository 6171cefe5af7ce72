package flare.admin.console;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Serves the console's static files, which are public and reveal nothing about this server. They are normally bundled
 * resources. For development, all files except libraries can be read from a directory on every request.
 */
final class PageFiles {

    private static final String ROOT = "/console/";
    private static final String LIBRARIES = "lib/";
    private static final String INDEX = "index.html";

    /** The maximum number of cached files. On a case-insensitive file system, one file has many possible names. */
    private static final int MAX_CACHED = 512;

    /**
     * Matches a valid file path. No segment may start with a dot, which prevents path traversal. The quantifier is
     * possessive so that a long path cannot overflow the stack.
     */
    private static final Pattern NAME =
            Pattern.compile("([A-Za-z0-9@_-][A-Za-z0-9._-]*/)*+[A-Za-z0-9_-][A-Za-z0-9._-]*");

    private static final Pattern IMPORT_MAP =
            Pattern.compile("<script type=\"importmap\">(.*?)</script>", Pattern.DOTALL);

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=UTF-8",
            "js", "text/javascript; charset=UTF-8",
            "css", "text/css; charset=UTF-8",
            "json", "application/json",
            "svg", "image/svg+xml",
            "png", "image/png",
            "ico", "image/x-icon",
            "woff2", "font/woff2");

    private final Optional<Path> folder;
    private final Optional<URL> bundledIndex;
    private final Map<String, PageFile> cache = new ConcurrentHashMap<>();

    PageFiles(Optional<Path> folder) {
        this(folder, Optional.ofNullable(PageFiles.class.getResource(ROOT + INDEX)));
    }

    /**
     * @param bundledIndex the location of the bundled index page. Other files are resolved against it instead of through
     *     the class loader, which would cache every name that clients request.
     */
    PageFiles(Optional<Path> folder, Optional<URL> bundledIndex) {
        this.folder = folder;
        this.bundledIndex = bundledIndex;
    }

    /**
     * Returns the response for a file, or empty if the file does not exist.
     *
     * @param path the path after /console/, or an empty string for the index page
     * @param known the request's If-None-Match header
     */
    Optional<HttpResponse> serve(String path, Optional<String> known) {
        return find(path.isEmpty() ? INDEX : path).map(file -> {
            boolean unchanged = known.filter(tags -> tags.contains(file.tag())).isPresent();
            HttpResponse response = unchanged
                    ? HttpResponse.create().withStatus(304)
                    : HttpResponse.create()
                            .withEntity(HttpEntities.create(ContentTypes.parse(file.type()), file.bytes()));
            return response.addHeader(RawHeader.create("ETag", file.tag()))
                    .addHeader(RawHeader.create("Cache-Control", "no-cache"))
                    .addHeader(RawHeader.create("Content-Security-Policy", policy()));
        });
    }

    /**
     * Returns the Content-Security-Policy, which allows only same-origin resources and blocks injected scripts. The
     * import map is the only inline script, and is allowed by its hash.
     */
    private String policy() {
        Matcher map = IMPORT_MAP.matcher(
                find(INDEX).map(file -> file.bytes().utf8String()).orElse(""));
        String scripts = map.find() ? "'self' " + PageFile.hashSource(map.group(1)) : "'self'";
        return "default-src 'none'; script-src " + scripts + "; worker-src 'self'; style-src 'self';"
                + " img-src 'self' data: blob:; media-src 'self' blob:; connect-src 'self'; base-uri 'none';"
                + " form-action 'self'; frame-ancestors 'none'; require-trusted-types-for 'script';"
                + " trusted-types lit-html flare-worker";
    }

    private Optional<PageFile> find(String name) {
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        if (type == null || !NAME.matcher(name).matches()) {
            return Optional.empty();
        }
        if (folder.isPresent() && !name.startsWith(LIBRARIES)) {
            return read(folder.get().resolve(name), type);
        }
        PageFile known = cache.get(name);
        return known != null ? Optional.of(known) : readBundled(name, type);
    }

    @SuppressWarnings("deprecation") // URI.resolve does not work for jar: URLs.
    private Optional<PageFile> readBundled(String name, String type) {
        if (bundledIndex.isEmpty()) {
            return Optional.empty();
        }
        try (InputStream in = new URL(bundledIndex.get(), name).openStream()) {
            PageFile file = PageFile.of(in.readAllBytes(), type);
            if (cache.size() < MAX_CACHED) {
                cache.put(name, file);
            }
            return Optional.of(file);
        } catch (FileNotFoundException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the console file " + name, e);
        }
    }

    private static Optional<PageFile> read(Path path, String type) {
        try {
            return Files.isRegularFile(path)
                    ? Optional.of(PageFile.of(Files.readAllBytes(path), type))
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the console file " + path, e);
        }
    }
}
