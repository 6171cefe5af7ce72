package flare.console;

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
 * The page's files: those of this build, or a folder's, read at each request so that a reload shows what was changed. Libraries
 * are always those of this build. The files are for everybody, and tell nothing of this server.
 */
final class PageFiles {

    private static final String ROOT = "/console/";
    private static final String LIBRARIES = "lib/";
    private static final String INDEX = "index.html";

    /** Far more than a build has. On a file system that ignores case, each spelling of a name would be another entry. */
    private static final int MAX_CACHED = 512;

    /** No name begins with a dot, so none leads out of the folder. Possessive, so that a long path cannot overflow the stack. */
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
    private final Optional<URL> builtIndex;
    private final Map<String, PageFile> built = new ConcurrentHashMap<>();

    PageFiles(Optional<Path> folder) {
        this(folder, Optional.ofNullable(PageFiles.class.getResource(ROOT + INDEX)));
    }

    /**
     * @param builtIndex the location of the build's index page. Other files are resolved against it and not by the class loader, which
     *     caches every name that it was asked for, including those that clients made up.
     */
    PageFiles(Optional<Path> folder, Optional<URL> builtIndex) {
        this.folder = folder;
        this.builtIndex = builtIndex;
    }

    /**
     * Empty: there is no such file.
     *
     * @param path below /console/; nothing for the page itself
     * @param known the request's If-None-Match
     */
    Optional<HttpResponse> answer(String path, Optional<String> known) {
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
     * What the page may load and do: nothing but what comes from here, and no script that somebody else wrote into it. The import
     * map is the one script within the page, so it is named by its hash.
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
        PageFile known = built.get(name);
        return known != null ? Optional.of(known) : readBuilt(name, type);
    }

    private Optional<PageFile> readBuilt(String name, String type) {
        if (builtIndex.isEmpty()) {
            return Optional.empty();
        }
        try (InputStream in = new URL(builtIndex.get(), name).openStream()) {
            PageFile file = PageFile.of(in.readAllBytes(), type);
            if (built.size() < MAX_CACHED) {
                built.put(name, file);
            }
            return Optional.of(file);
        } catch (FileNotFoundException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("the console's file " + name + " can't be read", e);
        }
    }

    private static Optional<PageFile> read(Path path, String type) {
        try {
            return Files.isRegularFile(path)
                    ? Optional.of(PageFile.of(Files.readAllBytes(path), type))
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("the console's file " + path + " can't be read", e);
        }
    }
}
