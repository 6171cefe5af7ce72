package flare.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.Query;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QueryCodecTest {

    private final Set<Type> checked = new HashSet<>();

    @Test
    void supportsEveryTypeInQueriesAndResults() {
        assertSupported(Query.class);
        ValueJson.recordsOf(Query.class).map(QueryCodec::resultType).forEach(this::assertSupported);
    }

    @Test
    void rejectsTheResponsesOfOtherVersions() {
        Query<?> query = new Query.GetCounts();
        String response = new String(
                QueryCodec.respond(QueryCodec.encode(query), asked -> new Query.Counts(1, 2, 3, 4, 5, 6, 7)),
                StandardCharsets.UTF_8);
        for (String other :
                List.of("", response.replace("freed", "renamed"), response.replace("\"freed", "\"added\":1,\"freed"))) {
            assertThatThrownBy(() -> QueryCodec.decodeResponse(query, other.getBytes(StandardCharsets.UTF_8)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    private void assertSupported(Type type) {
        if (type instanceof WildcardType wildcard) {
            assertSupported(wildcard.getUpperBounds()[0]);
        } else if (type instanceof ParameterizedType container) {
            assertThat(container.getRawType()).isIn(List.class, Set.class, Map.class, Optional.class);
            List.of(container.getActualTypeArguments()).forEach(this::assertSupported);
        } else if (checked.add(type) && !ValueJson.isLeaf((Class<?>) type)) {
            List<Class<?>> records = ValueJson.recordsOf((Class<?>) type).toList();
            assertThat(records.stream().map(Class::getSimpleName))
                    .as("records of %s", type)
                    .isNotEmpty()
                    .doesNotHaveDuplicates();
            records.stream()
                    .flatMap(kind -> Stream.of(kind.getRecordComponents()))
                    .forEach(component -> assertSupported(component.getGenericType()));
        }
    }
}
