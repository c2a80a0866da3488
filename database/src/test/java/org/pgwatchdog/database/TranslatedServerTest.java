package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.database.programs.CollectedLog;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.rewind.PgRewind;
import org.pgwatchdog.session.testing.PostgresServer;

@Tag("slow")
class TranslatedServerTest {
    @TempDir Path state;

    @Test
    void errorsAreFoundInRussianOutput() throws Exception {
        try (PostgresServer server = PostgresServer.startHere()) {
            server.translateMessages();
            var data = new DataDirectory(server.dataDirectory());
            var log = new CollectedLog(data);
            assertThat(log.lastErrorIn(server.log())).isEmpty();

            String owner = Files.getOwner(data.path()).getName();
            if (!owner.equals("postgres")) {
                server.execute("CREATE USER \"" + owner + "\"");
            }
            assertThatThrownBy(() ->
                            new LocalServer(0, data.path(), state)
                                    .askAsOwner("DROP TABLE IF EXISTS absent; SELECT missing()"))
                    .hasMessage("psql failed: функция missing() не существует");

            var stranger =
                    new Upstream(
                            "host=127.0.0.1 dbname=absent user=trusting port=" + server.port(),
                            "",
                            "");
            RewindRefusal refusal = RewindRefusal.of(rewind(data, stranger));
            assertThat(refusal).hasMessageContaining("ВАЖНО");
            assertThat(refusal.isPermanent()).isFalse();
            assertThat(refusal.remedy()).contains("pgwatchdog doctor");
            assertThat(log.lastErrorIn(server.log()))
                    .contains("база данных \"absent\" не существует");

            data.markStandby();
            server.configure("hot_standby = off");
            assertThat(rewind(data, stranger).printed()).contains("ВАЖНО:  система");
            assertThat(log.lastErrorIn(server.log()))
                    .as("an error of an earlier start, and a client that came too early")
                    .isEmpty();
        }
    }

    private static CommandOutcome rewind(DataDirectory data, Upstream source) throws Exception {
        List<String> arguments = PgRewind.arguments(data.version(), data.path(), source, true);
        return PostgresPrograms.of(data)
                .attempt(PgRewind.PROGRAM, arguments, "", Duration.ofMinutes(1));
    }
}
