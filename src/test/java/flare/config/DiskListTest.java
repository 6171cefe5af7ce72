package flare.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DiskListTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/d1 /d2 /d3",
                " /d1,/d2, /d3, ",
                "/d1/\t/d2//;/x/../d3\r\n",
                "\"/d1 /d2 /d3\"",
                "'/d1' \"/d2\" /d3",
                "[\"/d1\", \"/d2\", \"/d3\"]",
                "/d{1...3}",
                "'/d{1..3}/'",
                "/d{1…3}",
                "/d{1,2} /d3"
            })
    void acceptsListsAsPeopleTypeThem(String text) {
        assertThat(parse(text)).containsExactly("/d1", "/d2", "/d3");
    }

    @Test
    void expandsPaddedNumbersLettersAndSeveralRanges() {
        assertThat(parse("/d{09...10}/{a..b}")).containsExactly("/d09/a", "/d09/b", "/d10/a", "/d10/b");
        assertThat(parse("/d{0...10}")).startsWith("/d0", "/d1").hasSize(11);
        assertThat(parse("'/my disk' ~/d")).containsExactly("/my disk", System.getProperty("user.home") + "/d");
        assertThat(parse(" ")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/a /a/|listed twice",
                "/a /a/b|inside the other",
                "/a/b /a|inside the other",
                "http://host{1...4}/d|is a URL",
                "/a:/b|spaces or commas",
                "/mnt/*|wildcards",
                "/d{1...257}|at most 256",
                "/d{1...200}/{1...200}/{1...200}|at most 256",
                "/d{3...1}|counts down",
                "/d{1-3}|not a range",
                "/d{1...3|no partner",
                "/a \"/b|not closed"
            })
    void rejectsInvalidLists(String text, String message) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0||off|1",
                "1||off|1",
                "2||off|2",
                "3||auto|3",
                "6|flare.coding = off|off|3",
                "6|flare.copies = 1|off|1",
                "6|flare.copies = 4|auto|4",
                "3|flare.copies = 2|auto|2",
                "6|flare.write-quorum = 3|auto|3",
                "1|flare.raft.peers = \"a@127.0.0.1:1,b@127.0.0.1:2,c@127.0.0.1:3\"|auto|3"
            })
    void derivesDefaultsThatTheOperatorHasNotSet(int disks, String more, String coding, int copies) {
        String list = disks == 0 ? "" : "/d{1..." + disks + "}";
        Settings settings = Settings.load("flare.cluster-secret = " + "s".repeat(32) + "\nflare.disks = \"" + list
                + "\"\n" + (more == null ? "" : more));

        assertThat(settings.node().disks()).hasSize(disks);
        assertThat(settings.coding().coding()).isEqualTo(coding);
        assertThat(settings.object().copies()).isEqualTo(copies);
        assertThat(settings.object().slowDiskWait().isZero()).isEqualTo(disks == 0);
        assertThat(settings.isDerivedFromDisks("flare.coding")).isEqualTo(coding.equals("auto"));
    }

    @Test
    void rejectsSettingsThatContradictTheDisks() {
        assertThatThrownBy(() -> Settings.load("flare { disks = [/a, /b], data.dirs = [/c] }"))
                .hasMessageContaining("cannot be used together");
        assertThatThrownBy(() -> Settings.load("flare { disks = [/a, /b], roles = [api] }"))
                .hasMessageContaining("needs the role data");
        assertThatThrownBy(() -> Settings.load("flare.disks = 6"))
                .hasMessageContaining("flare.disks = 6 is not allowed");
    }

    private static List<String> parse(String text) {
        return DiskList.expand(DiskList.split(text)).stream()
                .map(Path::toString)
                .toList();
    }
}
