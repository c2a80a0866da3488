package org.pgwatchdog.itest.net;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Puts some hosts of a switch behind a link with a round trip of 80 ms, which loses 1 % of the packets. The client stays with the other hosts.
public final class SiteLink {
    private final TestHosts network;

    /// @param directory for the socket and the log of the link, whose processes end with the network
    public SiteLink(TestHosts network, List<Integer> distant, Path directory) {
        this.network = network;

        Netns middle = network.middle();
        middle.ip("link", "add", "br1", "up", "type", "bridge");
        for (int side = 0; side < 2; side++) {
            middle.ip("tuntap", "add", "wan" + side, "mode", "tap");
            middle.ip("link", "set", "wan" + side, "master", "br" + side, "up");
        }
        String script =
                "vde_switch --daemon --hub --tap wan1 --sock \"$0\"; until [ -S \"$0/ctl\" ]; do sleep 0.1; done; sleep infinity | wirefilter -v \"$0:tap://wan0\" -d 40 -l 1";
        var _ =
                middle.start(
                        directory.resolve("link.log"),
                        Map.of(),
                        List.of(
                                "nice",
                                "-n",
                                "-15",
                                "sh",
                                "-ec",
                                script,
                                directory.resolve("link").toString()));
        distant.forEach(host ->
                middle.ip("link", "set", network.portOf(network.host(host)), "master", "br1"));
        Await.untilTrue(
                "the link between the sites",
                Command.PATIENCE,
                () -> !middle.ip("link", "show", "wan0").contains("NO-CARRIER"));
    }

    /// Separates the hosts of the two sites. The client still reaches both.
    public void cut() {
        String client = network.client().address();
        nft(
                "add table bridge link; add chain bridge link cut { type filter hook forward priority 0; }; add rule bridge link cut oifname \"wan*\" ip saddr != %s ip daddr != %s drop"
                        .formatted(client, client));
    }

    public void repair() {
        nft("delete table bridge link");
    }

    private void nft(String commands) {
        network.middle().run(Command.PATIENCE, "nft", commands).orThrow();
    }
}
