package flare.model.text;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Seed;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EncodedWordsTest {

    /** S3's responses, as recorded by LocalStack's tests (tests/aws/services/s3/test_s3.snapshot.json). */
    @ParameterizedTest
    @CsvSource(
            delimiterString = " becomes ",
            value = {
                "ÄMÄZÕÑ S3 becomes =?UTF-8?Q?=C3=84M=C3=84Z=C3=95=C3=91_S3?=",
                "test_—_file%E2%80%94_é_2?.pdf becomes =?UTF-8?Q?test=5F=E2=80=94=5Ffile%E2%80%94=5F=C3=A9=5F2=3F.pdf?=",
                "test_—_file%E2%80%94_é_2👑.pdf"
                        + " becomes =?UTF-8?Q?test=5F=E2=80=94=5Ffile%E2%80%94=5F=C3=A9=5F2=F0=9F=91=91.pdf?=",
                "non-ascii-%E2%80%94_—_é_ becomes =?UTF-8?Q?non-ascii-%E2%80%94=5F=E2=80=94=5F=C3=A9=5F?=",
                "\uFFFD\uFFFD\uFFFD\uFFFD\uFFFD\uFFFD\uFFFD becomes =?UTF-8?B?77+977+977+977+977+977+977+9?=",
                "=?UTF-8?Q?actually-ascii?= becomes actually-ascii",
                "=?UTF-8?B?YWJj?= becomes abc",
                "=?UTF-8?B?AAECAw==?= becomes =?UTF-8?B?AAECAw==?=",
                "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~ becomes !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~",
            },
            quoteCharacter = '\0')
    void encodesAsS3Does(String sent, String expected) {
        assertThat(EncodedWords.encode(sent)).isEqualTo(expected);
    }

    /** Every encoding of a text yields the same result, and encoding that result again does not change it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "José",
                "=?UTF-8?Q?Jos=C3=A9?=",
                "=?utf-8?q?Jos=c3=a9?=",
                "=?UTF-8?B?Sm9zw6k=?=",
                "=?ISO-8859-1?Q?Jos=E9?=",
                "=?UTF-8*es?Q?Jos=C3=A9?=",
                "=?UTF-8?Q?Jo?= =?UTF-8?Q?s=C3=A9?=",
                "Jo =?UTF-8?Q?s=C3=A9?=",
            })
    void hasOneFormForOneText(String sent) {
        String expected = sent.startsWith("Jo ") ? "=?UTF-8?Q?Jo_s=C3=A9?=" : "=?UTF-8?Q?Jos=C3=A9?=";
        assertThat(EncodedWords.encode(sent)).isEqualTo(expected);
        assertThat(EncodedWords.encode(expected)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "=?UTF-8?B?=GGG?=",
                "=?UTF-8?Q?=C3?=",
                "=?UTF-8?Q?a=?=",
                "=?UTF-8?Q?a=4?=",
                "=?UTF-8?Q?=zz?=",
                "=?no-such?Q?a?=",
                "=?UTF-8?X?a?=",
                "=?UTF-8?Q?a",
                "a=?UTF-8?Q?a?=",
                "=?UTF-8?Q?a=0D=0ASet-Cookie:_b?=",
                "=?UTF-8?B?DQo=?=",
                "=?UTF-8?Q?=7F?=",
            })
    void leavesInvalidEncodedWordsUnchanged(String sent) {
        assertThat(EncodedWords.encode(sent)).isEqualTo(sent);
    }

    /** The split positions come from a report by a user of the AWS SDK for iOS. */
    @Test
    void splitsLongTextAsS3Does() {
        String sent =
                "Workout Completed: Congratulations!  You just completed the “Finding Vocal Freedom Workout”.  Make sure"
                        + " you drink some water, rest your voice, and review your lesson in your vocal journal.  Make comments"
                        + " about how you felt, the circumstances of your workout, and anything you think you did poorly or well."
                        + "  Be sure to come back tomorrow for another workout!  Practicing on a daily basis is key to growth.";
        assertThat(EncodedWords.encode(sent))
                .startsWith("=?UTF-8?Q?Workout_Completed:_Congratulations!__You_just_comp?="
                        + " =?UTF-8?Q?leted_the_=E2=80=9CFinding_Vocal_?="
                        + " =?UTF-8?Q?Freedom_Workout=E2=80=9D.__Make_su?="
                        + " =?UTF-8?Q?re_you_");
    }

    /** Decoding any response according to the RFC yields the stored text. */
    @Test
    void losesNothing() {
        long seed = Seed.VALUE;
        Random random = new Random(seed);
        for (int i = 0; i < 2_000; i++) {
            int top = List.of(0x7F, 0x250, 0x3000, 0x1FFFF).get(random.nextInt(4));
            String text = random.ints(random.nextInt(150), ' ', top)
                    .filter(c -> c != 0x7F && (c < 0xD800 || c > 0xDFFF))
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            String response = EncodedWords.encode(text);
            assertThat(response).as("seed %d", seed).matches("[ -~]*");
            boolean isAscii = text.chars().allMatch(c -> c < 0x80);
            assertThat(isAscii ? response : read(response)).as("seed %d", seed).isEqualTo(text);
            assertThat(EncodedWords.encode(response)).as("seed %d", seed).isEqualTo(response);
        }
    }

    /** Decodes a value that consists only of encoded words separated by spaces. */
    private static String read(String words) {
        return Stream.of(words.split(" "))
                .map(word -> {
                    assertThat(word).startsWith("=?UTF-8?").endsWith("?=").hasSizeLessThanOrEqualTo(75);
                    String text = word.substring(10, word.length() - 2);
                    return word.charAt(8) == 'B'
                            ? new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8)
                            : java.net.URLDecoder.decode(
                                    text.replace("%", "%25")
                                            .replace("+", "%2B")
                                            .replace('=', '%')
                                            .replace('_', ' '),
                                    StandardCharsets.UTF_8);
                })
                .collect(Collectors.joining());
    }
}
