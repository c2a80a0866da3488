package org.pgwatchdog.daemon.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The forms that all documents share.
final class JsonTest {
    @Test
    void membersKeepTheirOrderAndNullDiffersFromAbsent() {
        JsonOut json =
                new JsonOut()
                        .put("z", "<a>")
                        .put("at", Optional.of(Instant.EPOCH))
                        .put("null", Optional.empty())
                        .putIfPresent("absent", Optional.empty())
                        .putOrNull("empty", "")
                        .put("list", List.of(OptionalInt.of(1), OptionalLong.empty(), 2.0))
                        .put("object", new JsonOut().put("ok", true));
        assertThat(json)
                .hasToString(
                        """
                        {"z":"<a>","at":"1970-01-01T00:00:00Z","null":null,"empty":null,\
                        "list":[1,null,2.0],"object":{"ok":true}}\
                        """);
    }

    @Test
    void unknownMembersAreIgnoredAndOptionalOnesMayLack() {
        JsonIn json = JsonIn.parse("{\"later\":[],\"to\":2.0,\"from\":null}");
        assertThat(json.optional("to", json::whole)).contains(2);
        assertThat(json.optional("from", json::whole)).isEmpty();
        assertThat(json.optional("term", json::wholeLong)).isEmpty();
        assertThat(json.flag("force")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    []                | this is not a valid JSON object
                    {"to":            | this is not a valid JSON object
                    {}                | '"to" is missing'
                    {"to":null}       | '"to": null is not a valid whole number'
                    {"to":{}}         | '"to": {} is not a valid whole number'
                    {"to":1.5}        | '"to": 1.5 is not a valid whole number'
                    {"to":4294967297} | '"to": 4294967297 is not a valid whole number'
                    """)
    void whatDoesNotFitIsNamed(String line, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonIn.parse(line).whole("to"))
                .withMessage(message);
    }
}
