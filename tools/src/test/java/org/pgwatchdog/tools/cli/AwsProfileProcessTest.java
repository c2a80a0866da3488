package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;

/// Commands of somebody who has logged in by `aws sso login`, as programs with an environment and a home of
/// their own.
@Tag("slow")
class AwsProfileProcessTest {
    private static final int SECONDS_MAX = 120;

    @TempDir Path home;

    private final StandInCommands commands = new StandInCommands();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final HttpServer portal = portal();

    /// Hands out the credentials of an instance of the stand-in, as a proxy in front of the real one would.
    private HttpServer portal() {
        try {
            var server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/federation/credentials", this::answer);
            server.start();
            return server;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        asked.add(
                exchange.getRequestURI()
                        + " "
                        + exchange.getRequestHeaders().getFirst("x-amz-sso_bearer_token"));
        var metadata = new InstanceMetadata(commands.aws.imds(StandInCommands.NODE));
        String place = "iam/security-credentials/";
        JsonObject role =
                JsonParser.parseString(text(metadata, place + text(metadata, place).strip()))
                        .getAsJsonObject();
        var credentials = new JsonObject();
        credentials.add("accessKeyId", role.get("AccessKeyId"));
        credentials.add("secretAccessKey", role.get("SecretAccessKey"));
        credentials.add("sessionToken", role.get("Token"));
        credentials.addProperty("expiration", Instant.now().plusSeconds(3600).toEpochMilli());
        var json = new JsonObject();
        json.add("roleCredentials", credentials);
        byte[] body = json.toString().getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static String text(InstanceMetadata metadata, String path) {
        return metadata.text(path, Duration.ofSeconds(30)) instanceof ApiResult.Done<String>(var it)
                ? it
                : "";
    }

    @BeforeEach
    void login() throws Exception {
        Files.createDirectories(home.resolve(".aws/sso/cache"));
        Files.writeString(
                home.resolve(".aws/config"),
                """
                [profile ops]
                region = ap-northeast-1
                sso_session = corp
                sso_account_id = 123456789012
                sso_role_name = operator

                [sso-session corp]
                sso_region = eu-west-1
                sso_start_url = https://corp.awsapps.example/start
                """);
        String name =
                HexFormat.of()
                        .formatHex(
                                MessageDigest.getInstance("SHA-1")
                                        .digest("corp".getBytes(StandardCharsets.UTF_8)));
        Files.writeString(
                home.resolve(".aws/sso/cache/" + name + ".json"),
                "{\"startUrl\":\"https://corp.awsapps.example/start\",\"region\":\"eu-west-1\","
                        + "\"accessToken\":\"login-1\",\"expiresAt\":\""
                        + Instant.now().plusSeconds(3600).truncatedTo(ChronoUnit.SECONDS)
                        + "\"}");
    }

    @AfterEach
    void close() {
        portal.stop(0);
        commands.close();
    }

    @Test
    void aLoginIsUsedWithTheRegionOfItsProfileAndThroughTheProxy() throws Exception {
        String output = run("AWS_PROFILE", "ops", List.of(), 0);
        assertThat(output).contains(StandInCommands.TABLE, StandInCommands.OTHER_ENI);
        assertThat(asked)
                .singleElement()
                .asString()
                .startsWith("http://")
                .contains("role_name=operator", "account_id=123456789012")
                .endsWith(" login-1");
        assertThat(commands.aws.log().all().getLast().caller()).endsWith(StandInCommands.NODE);
    }

    @Test
    void aProfileMayBeNamedOnTheCommandLine() throws Exception {
        run("AWS_PROFILE", "none-of-this-name", List.of("--profile", "ops"), 0);
        assertThat(asked).hasSize(1);
        String output =
                run(
                        "AWS_PROFILE",
                        "ops",
                        List.of("--profile", "other", "--region", "ap-northeast-1"),
                        5);
        assertThat(output).contains("there is no profile 'other' in ~/.aws");
    }

    @Test
    void theEnvironmentsRegionGoesBeforeTheProfiles() throws Exception {
        String output = run("AWS_DEFAULT_REGION", "eu-west-1", List.of("--profile", "ops"), 5);
        assertThat(output).as("signed for another region").contains("HTTP 401");
    }

    /// Shows the route of a table, with nothing but the endpoints on the command line.
    private String run(String variable, String value, List<String> more, int code)
            throws IOException, InterruptedException {
        var words = new ArrayList<String>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-XX:+UseSerialGC", "-Xmx96m"));
        words.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp"));
        words.add(System.getProperty("java.class.path"));
        words.addAll(List.of("org.pgwatchdog.daemon.Main", "route", "show", "--timeout", "60"));
        words.addAll(List.of("--tables", StandInCommands.TABLE, "--vip", StandInCommands.VIP));
        words.add("--endpoint-url-ec2=" + commands.aws.ec2());
        words.add("--endpoint-url-sts=" + commands.aws.sts());
        words.add("--endpoint-url-imds=http://127.0.0.1:1");
        words.addAll(more);
        Path output = Files.createTempFile(home, "output", ".txt");
        var builder =
                new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        builder.environment().put("HOME", home.toString());
        builder.environment().put(variable, value);
        // A name of this machine that the proxy is used for, and a port where nobody listens.
        String portalName = "http://" + InetAddress.getLocalHost().getHostName() + ":1";
        builder.environment().put("AWS_ENDPOINT_URL_SSO", portalName);
        builder.environment().put("AWS_ENDPOINT_URL_SSO_OIDC", portalName);
        builder.environment()
                .put("http_proxy", "http://127.0.0.1:" + portal.getAddress().getPort());
        builder.environment().remove("no_proxy");
        builder.environment().remove("NO_PROXY");
        Process process = builder.start();
        if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("no end after " + SECONDS_MAX + " s: " + words);
        }
        String text = Files.readString(output);
        assertThat(process.exitValue()).as(text).isEqualTo(code);
        return text;
    }
}
