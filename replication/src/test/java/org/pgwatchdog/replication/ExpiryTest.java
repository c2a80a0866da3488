package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Result;

final class ExpiryTest {
    private static final String CERTIFICATE =
            """
            -----BEGIN CERTIFICATE-----
            MIIBcjCCARmgAwIBAgIUNg2Wad5FMWvPjqSWo6gmy0seBm4wCgYIKoZIzj0EAwIw
            DzENMAsGA1UEAwwEdGVzdDAeFw0yNjEyMjkwMzMwMzNaFw0yNzEyMjkwMzMwMzNa
            MA8xDTALBgNVBAMMBHRlc3QwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAASPyNfq
            i/LoJkeVlE5idYGoX9Je7PFNC9ry9g/yaljuQwQIKDEeR1ia5PXjiyTFLj8zFxJi
            WZ02S7LgcGD5Pkk7o1MwUTAdBgNVHQ4EFgQUcZV9wtCNxJXJriA8kCShxbtL5rIw
            HwYDVR0jBBgwFoAUcZV9wtCNxJXJriA8kCShxbtL5rIwDwYDVR0TAQH/BAUwAwEB
            /zAKBggqhkjOPQQDAgNHADBEAiBZVnmPBJl44e1Zq/nX++k6t/xQX7EZDbmg1ufJ
            48Qk9wIgIWzvnupEEzKJHkYTBLRQDsDT/EZ8bpjYcmOpRR2TlCA=
            -----END CERTIFICATE-----
            """;

    @Test
    void aCertificateWarnsForThirtyDaysAndThenFails(@TempDir Path directory) throws IOException {
        var chain =
                Expiry.certificatesIn(
                        Files.writeString(
                                directory.resolve("server.crt"), "other text\n" + CERTIFICATE));
        Instant end = chain.getFirst().getNotAfter().toInstant();
        IntFunction<Optional<Result>> daysBefore =
                days ->
                        Expiry.ofChain(
                                        chain,
                                        end.minus(Duration.ofDays(days)),
                                        "a server",
                                        "renew it")
                                .map(HostFinding::result);

        assertThat(daysBefore.apply(400)).as("not valid yet").contains(Result.FAILS);
        assertThat(daysBefore.apply(31)).isEmpty();
        assertThat(daysBefore.apply(30)).contains(Result.WARNS);
        assertThat(daysBefore.apply(-1)).contains(Result.FAILS);
    }
}
