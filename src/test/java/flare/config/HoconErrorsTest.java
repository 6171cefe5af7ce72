package flare.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HoconErrorsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            flare { a = 1             | a '{' or '[' is not closed
            flare { a = 1~            | a '{' or '[' is not closed
            flare.a = [1, 2           | a '{' or '[' is not closed
            flare { a = 1 } }         | a '}' has no matching '{'
            flare { a = }             | a value is missing
            flare.a = "hunter2~b = 1  | a double quote is not closed
            flare.a = "C:\\data"      | a backslash in double quotes must be doubled
            flare.a = hunter2@x       | put double quotes around
            flare.a = http://hunter2  | put double quotes around
            flare { a hunter2 }       | expected a setting in the form name = value
            flare.a = ${NOT_SET_HERE} | ${NOT_SET_HERE} has no value
            """)
    void namesTheLineAndTheMistakeButNotTheValue(String settings, String advice) {
        assertThatThrownBy(() -> Settings.load(settings.replace('~', '\n')))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(", line ")
                .hasMessageContaining(advice)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void namesAMissingFile(@TempDir Path directory) {
        Path missing = directory.resolve("missing.conf");

        assertThatThrownBy(() -> Settings.load("include required(file(\"" + missing + "\"))"))
                .hasMessageStartingWith("Cannot read the settings: " + missing + ": ")
                .hasMessageNotContaining("Exception");
    }
}
