package org.pgwatchdog.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class HttpEndpointTest {
    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final HttpEndpoint endpoint =
            new HttpEndpoint(
                    group.next(),
                    Map.of(
                            "/ok",
                            _ -> CompletableFuture.completedStage(HttpAnswer.text(200, "fine")),
                            "/broken",
                            _ ->
                                    CompletableFuture.failedStage(
                                            new IllegalStateException("no core"))),
                    Map.of(
                            "/live",
                            () ->
                                    CompletableFuture.completedStage(
                                            new HttpFeed.Moment("calm", "{}"))));
    private InetSocketAddress address;

    @BeforeEach
    void start() throws IOException {
        address = endpoint.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void end() {
        endpoint.close();
        group.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS).awaitUninterruptibly(2_000);
    }

    @ParameterizedTest
    @CsvSource({
        "GET /ok HTTP/1.1, 200, fine",
        "GET /ok?query=1 HTTP/1.1, 200, fine",
        "GET /none HTTP/1.1, 404, not found: /none",
        "GET /broken HTTP/1.1, 503, the core does not answer",
        "POST /ok HTTP/1.1, 405, only GET and HEAD",
    })
    void requestsGetTheirAnswer(String line, String status, String body) throws IOException {
        String response = exchange(line + "\r\nHost: x\r\n\r\n");
        assertThat(response).startsWith("HTTP/1.1 " + status + " ");
        assertThat(response).endsWith("\r\n\r\n" + body + "\n");
        assertThat(response.toLowerCase(Locale.ROOT)).contains("connection: close");
    }

    @Test
    void headHasTheLengthButNoBody() throws IOException {
        String response = exchange("HEAD /ok HTTP/1.1\r\nHost: x\r\n\r\n");
        assertThat(response).contains("content-length: 5").endsWith("\r\n\r\n");
    }

    @Test
    void requestLineBeyondTheLimitIsRefused() throws IOException {
        String response =
                exchange("GET /" + "x".repeat(HttpEndpoint.REQUEST_LINE_MAX) + " HTTP/1.1\r\n\r\n");
        assertThat(response).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void nonsenseIsRefused() throws IOException {
        assertThat(exchange("\u0001\u0002\u0003 \u0001\r\n\r\n")).doesNotContain(" 200 ");
    }

    @Test
    void slowClientLosesItsConnectionWhileOthersAreServed() throws IOException {
        try (Socket slow = connect()) {
            slow.getOutputStream().write("GET /ok HT".getBytes(StandardCharsets.US_ASCII));
            assertThat(exchange("GET /ok HTTP/1.1\r\n\r\n")).contains(" 200 ");
            assertThat(slow.getInputStream().readAllBytes()).isEmpty();
        }
    }

    @Test
    void aCrowdThatSaysNothingKeepsNobodyFromAsking() throws IOException {
        List<Socket> held = new ArrayList<>();
        for (int count = 0; count < HttpEndpoint.CONNECTIONS_MAX; count++) {
            held.add(connect());
        }
        assertThat(exchange("GET /ok HTTP/1.1\r\n\r\n")).contains(" 200 ");
        assertThat(held.getFirst().getInputStream().read()).as("silent the longest").isEqualTo(-1);
        for (Socket one : held) {
            one.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, 200",
        "LOCALHOST:9900, 200",
        "127.0.0.1:9900, 200",
        "[::1]:9900, 200",
        "db1:9900, 200",
        "rebound.example.com:9900, 421",
        "127.0.0.1.example.com, 421",
        "localhost.example.com, 421",
    })
    void aWebsiteReadsNothingThroughABrowserOnThisHost(String host, int status) throws IOException {
        assertThat(exchange("GET /ok HTTP/1.1\r\nHost: " + host + "\r\n\r\n"))
                .startsWith("HTTP/1.1 " + status + " ");
    }

    @Test
    void anOpenPageIsToldAsEventsUntilItGoes() throws IOException {
        try (Socket page = opened()) {
            assertThat(firstEvent(page))
                    .startsWith("HTTP/1.1 200 ")
                    .contains("content-type: text/event-stream")
                    .endsWith("\r\n\r\ndata: {}\n\n");
        }
        assertThat(exchange("HEAD /live HTTP/1.1\r\n\r\n")).endsWith("\r\n\r\n");
    }

    @Test
    void onePageTooManyIsRefusedWithWhatToDo() throws IOException {
        List<Socket> held = new ArrayList<>();
        for (int count = 0; count < OpenPages.OPEN_PAGES_MAX; count++) {
            held.add(opened());
            assertThat(firstEvent(held.getLast())).contains(" 200 ");
        }
        assertThat(exchange("GET /live HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 503 ")
                .contains("16 pages are open already; close one, or read /status");
        assertThat(exchange("GET /ok HTTP/1.1\r\n\r\n")).as("others are served").contains(" 200 ");
        for (Socket one : held) {
            one.close();
        }
    }

    @Test
    void browsersMayRunOnlyWhatComesFromHere() throws IOException {
        assertThat(exchange("GET /ok HTTP/1.1\r\n\r\n"))
                .contains("content-security-policy: default-src 'none'; script-src 'self';")
                .contains("x-content-type-options: nosniff");
    }

    @Test
    void takenPortIsNamedWithItsSetting() {
        assertThatThrownBy(() -> new HttpEndpoint(group.next(), Map.of()).start(address))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(String.valueOf(address.getPort()))
                .hasMessageContaining("http_listen");
    }

    private Socket opened() throws IOException {
        Socket page = connect();
        page.getOutputStream()
                .write("GET /live HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return page;
    }

    private static String firstEvent(Socket page) throws IOException {
        StringBuilder text = new StringBuilder();
        while (!text.toString().endsWith("}\n\n")) {
            int one = page.getInputStream().read();
            assertThat(one).as("the end after " + text).isNotNegative();
            text.append((char) one);
        }
        return text.toString();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(20_000);
        return socket;
    }

    private String exchange(String request) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (SocketException reset) {
            return "";
        }
    }
}
