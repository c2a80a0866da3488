package org.pgwatchdog.core.legacy;

import java.util.Optional;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.model.MonotonicTime;

/// This node has declared itself dead (protocol v3, 10.6). It drops the virtual IP, then tells the others, so that one
/// of them may take it. Native nodes stay in this state until they are restarted. This node joins again, as the
/// youngest, as soon as the reasons are gone.
final class DownState implements LegacyState {
    private final LegacyNode node;
    private final String reason;
    private final ShutdownNotice notice;

    DownState(LegacyNode node, String reason) {
        this.node = node;
        this.reason = reason;
        this.notice = new ShutdownNotice(node);
    }

    @Override
    public LegacyPhase phase() {
        return LegacyPhase.DOWN;
    }

    @Override
    public String why() {
        return reason;
    }

    @Override
    public void enter() {
        node.forgetRivals();
        node.members().self().startAt(node.wall());
        node.show(LegacyStatus.DOWN);
        node.out().warn(NoticeCode.LOCAL_NODE_LOST, "this node is down: " + reason);
    }

    @Override
    public void exit() {
        node.members().self().startAt(node.wall());
        node.out().info(NoticeCode.LOCAL_NODE_FOUND, "this node is rejoining the cluster");
    }

    @Override
    public Optional<LegacyState> next() {
        boolean told = notice.isOver();
        return told && node.eligibility().unfit().isEmpty()
                ? Optional.of(new InitState(node))
                : Optional.empty();
    }

    @Override
    public MonotonicTime deadline() {
        return notice.deadline();
    }
}
