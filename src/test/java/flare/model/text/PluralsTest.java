package flare.model.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluralsTest {

    @ParameterizedTest
    @CsvSource({"0, node, 0 nodes", "1, copy, 1 copy", "2, good copy, 2 good copies", "2, key, 2 keys", "3, day, 3 days"
    })
    void nounAgreesWithTheNumber(long count, String noun, String expected) {
        assertThat(Plurals.count(count, noun)).isEqualTo(expected);
    }
}
