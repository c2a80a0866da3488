package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.daemon.peer.ScriptedChannel;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Nodes of different releases read each other's orders and replies, so their names are fixed here.
class OrderJsonTest {
    private static final String ORDER =
            "{'kind':'DROP_SLOT','backend':1,'other':-1,'slot':'of_a_script','forced':false}";
    private static final String REPLY =
            """
            {'failure':{'code':'NONE','cause':'','remedy':''},'text':'',
             'report':{'backend':2,'state':'STANDBY','systemId':'7001','position':{'timeline':2,'offset':900},
               'server':{'version':15,'replayed':800,'synchronousNames':'ANY 1 (*)',
                 'receiver':{'source':0,'activity':'STREAMING','slot':'pgwatchdog_2','managed':true},
                 'slots':[{'name':'old','active':false,'keptBytes':5,'lost':false}]},
               'trouble':{'code':'DISK_FULL','cause':'full','remedy':'make room'}},
             'history':{'ends':[{'timeline':1,'offset':500}],'oldest':16},'bytes':7,'busy':true}\
            """;

    @Test
    void formStays() {
        Order order = OrderJson.order(JsonParser.parseString(ORDER));
        Reply reply = OrderJson.reply(JsonParser.parseString(REPLY));

        assertThat(order).isEqualTo(new Order(Order.Kind.DROP_SLOT, 1, -1, "of_a_script", false));
        assertThat(OrderJson.of(order)).isEqualTo(JsonParser.parseString(ORDER));
        assertThat(reply.report().streamsFrom(0)).isTrue();
        assertThat(reply.report().details()).isEqualTo(Details.NONE);
        JsonObject written = OrderJson.of(reply).getAsJsonObject();
        written.getAsJsonObject("report").remove("details");
        assertThat(written).isEqualTo(JsonParser.parseString(REPLY));
    }

    @Test
    void progressOfABaseBackupIsOptional() {
        String text = REPLY.replace("'busy'", "'progress':{'copiedBytes':3,'totalBytes':9},'busy'");

        assertThat(OrderJson.reply(JsonParser.parseString(REPLY)).progress()).isNull();
        assertThat(OrderJson.reply(JsonParser.parseString(text)).progress())
                .isEqualTo(new Reply.Progress(3, 9));
    }

    @Test
    void detailsKeepTheirNames() {
        String details =
                """
                'details':{'history':[{'timeline':1,'offset':500}],'upstream':0,'flags':['ISOLATED'],
                  'settings':{'max_connections':'100'},'warnings':[],'logicalSlots':[]},'trouble'\
                """;
        String text = REPLY.replace("'trouble'", details);

        assertThat(OrderJson.of(OrderJson.reply(JsonParser.parseString(text))))
                .isEqualTo(JsonParser.parseString(text));
        assertThat(
                        OrderJson.reply(JsonParser.parseString(text.replace("ISOLATED", "LONELY")))
                                .report()
                                .details()
                                .flags())
                .containsExactly(Details.Flag.UNKNOWN);
    }

    @Test
    void whatALaterReleaseAddsIsUnknownOrIgnored() {
        Report report =
                OrderJson.reply(
                                JsonParser.parseString(
                                        REPLY.replace("'STANDBY'", "'NAPPING','mood':1")
                                                .replace("DISK_FULL", "DISK_TIRED")))
                        .report();

        assertThat(report.state()).isEqualTo(Report.State.UNKNOWN);
        assertThat(report.trouble())
                .isEqualTo(new Trouble(Trouble.Code.STEP_FAILED, "full", "make room"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "[]",
                "{}",
                "{'kind':'RUN','slot':''}",
                "{'kind':'DROP_SLOT','slot':'x; DROP'}",
                "{'kind':'LOOK','backend':'one','slot':''}"
            })
    void nothingElseIsAnOrder(String text) {
        assertThatThrownBy(() -> OrderJson.order(JsonParser.parseString(text)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("this version knows no such order");
    }

    @Test
    void theTermsAreAMemberThatEarlierReleasesIgnore() throws IOException {
        var epoch = new Epoch(7, 1, new WalPosition(1, 64), true, false, true, Report.NOWHERE);
        var request =
                new OrderJson.Request(
                        Order.of(Order.Kind.PROMOTE, 1, 2), new Terms(epoch, 96, false));

        String text = OrderJson.REQUEST.request().formatter().apply(request);

        assertThat(OrderJson.REQUEST.request().parser().parse(text)).isEqualTo(request);
        assertThat(OrderJson.order(JsonParser.parseString(text))).isEqualTo(request.order());
    }

    @Test
    void orderIsSentWithoutAPrefixAndNeedsNoTls() throws IOException {
        var channel = new ScriptedChannel();
        channel.allowPlaintext();
        channel.replyWith(_ -> REPLY);

        Reply reply =
                channel.connect()
                        .ask(
                                ScriptedChannel.PEER,
                                OrderJson.REQUEST,
                                new OrderJson.Request(Order.of(Order.Kind.FOLLOW, 1, 2)));

        assertThat(reply).isEqualTo(OrderJson.reply(JsonParser.parseString(REPLY)));
        String text =
                """
                {"kind":"FOLLOW","backend":1,"other":2,"slot":"","forced":false}\
                """;
        assertThat(channel.sent())
                .containsExactly(new ScriptedChannel.Sent(text, Duration.ofSeconds(10)));
    }
}
