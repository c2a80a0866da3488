package org.pgwatchdog.daemon.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StableStatusTest {
    private static final String STATUS =
            "{\"at\":\"12:00\",\"leader\":{\"id\":1,\"since\":\"11:00\"},\"nodes\":[{\"id\":1,\"name\":\"a\","
                    + "\"heardMs\":400,\"lastHeardMs\":83100,\"suspicion\":{\"suspected\":false,\"phi\":0.1}}]}";

    @ParameterizedTest
    @CsvSource({
        "12:00, 12:01, false",
        "11:00, 11:01, false",
        "83100, 84100, false",
        "0.1, 0.2, false",
        "400, 4999, false",
        "400, 5000, true",
        "400, null, true",
        "\"id\":1, \"id\":2, true",
        "\"a\", \"b\", true",
        "\"suspected\":false, \"suspected\":true, true",
    })
    void timesThatTickAreNoNews(String old, String changed, boolean news) {
        assertThat(!StableStatus.of(STATUS.replace(old, changed)).equals(StableStatus.of(STATUS)))
                .isEqualTo(news);
    }
}
