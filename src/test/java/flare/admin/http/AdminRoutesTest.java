package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.http.javadsl.marshallers.jackson.Jackson;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminRoutesTest {

    @Test
    void initializesWhenTheHostsApplicationConfCannotBeResolved(@TempDir Path host) throws Exception {
        Files.writeString(host.resolve("application.conf"), "app.url = ${app.host}");
        List<URL> classPath = new ArrayList<>(List.of(host.toUri().toURL()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        try (var isolated = new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            thread.setContextClassLoader(isolated);

            assertThat(Class.forName(AdminRoutes.class.getName(), true, isolated)
                            .getClassLoader())
                    .isSameAs(isolated);
            // If this stops failing after a Pekko upgrade, AdminRoutes no longer needs its fallback.
            assertThatThrownBy(() -> Class.forName(Jackson.class.getName(), true, isolated))
                    .isInstanceOf(LinkageError.class);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }
}
