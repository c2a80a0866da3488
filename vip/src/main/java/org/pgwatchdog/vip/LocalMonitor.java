package org.pgwatchdog.vip;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.pgwatchdog.vip.drift.Finding;
import org.pgwatchdog.vip.drift.Mended;
import org.pgwatchdog.vip.drift.MonitorId;
import org.pgwatchdog.vip.drift.MonitorKind;
import org.pgwatchdog.vip.drift.Sighting;
import org.pgwatchdog.vip.drift.VipLook;
import org.pgwatchdog.vip.drift.VipMonitor;
import org.pgwatchdog.vip.linux.InterfaceTable;
import org.pgwatchdog.vip.linux.LocalAddress;

/// Monitors the address on this host: whether it is there, on which interface and with which prefix. Each look is one
/// read from the kernel and needs no access to AWS.
///
/// A look also moves the address behind the host's own addresses if necessary ([OwnAddresses]).
///
/// Does not repair the address. [VirtualIp#reassert(Duration, VipLease)] restores it, called by the component that runs
/// raising and dropping one after the other.
///
/// @param local the address
/// @param kernel its lifetime in the kernel
/// @param settings where it has to be; empty if any interface will do
/// @param heldElsewhere whether the command that raised the address succeeded without putting it on this host
record LocalMonitor(
        LocalVip local,
        KernelLease kernel,
        Optional<AddressVirtualIpSettings> settings,
        BooleanSupplier heldElsewhere)
        implements VipMonitor {
    private static final MonitorId MONITOR = MonitorId.of(MonitorKind.ADDRESS);
    private static final int CALL_FAILED = 5;
    private static final int CHANGED = 8;

    @Override
    public String method() {
        return MonitorKind.ADDRESS.method();
    }

    @Override
    public VipLook look(Duration limit, boolean thorough) {
        return new VipLook(List.of(sighting()), List.of());
    }

    private Sighting sighting() {
        InterfaceTable table;
        try {
            table = local.table();
        } catch (IOException e) {
            return new Sighting.Unclear(
                    MONITOR,
                    new Finding(
                            CALL_FAILED,
                            "the interfaces of this host cannot be read: " + e.getMessage(),
                            ""));
        }
        List<LocalAddress> present = table.holding(local.address());
        if (present.isEmpty()) {
            return heldElsewhere.getAsBoolean()
                    ? new Sighting.Here(
                            MONITOR,
                            "assigned by if_up_cmd, but not on any interface of this"
                                    + " host: cannot be verified locally")
                    : away("nowhere", true, "it is not on any interface of this host");
        }
        if (present.stream().anyMatch(one -> OwnAddresses.standBehind(one, table))) {
            kernel.yieldToOwnAddresses();
        }
        return present.stream()
                .filter(one -> isRight(one, table))
                .findFirst()
                .<Sighting>map(one -> new Sighting.Here(MONITOR, LocalVip.text(one, table)))
                .orElseGet(() -> misplaced(LocalVip.text(present.getFirst(), table)));
    }

    private boolean isRight(LocalAddress one, InterfaceTable table) {
        return settings.filter(wanted ->
                        one.prefixLength() != wanted.prefixLength()
                                || table.link(wanted.device())
                                        .filter(link -> link.index() == one.index())
                                        .isEmpty())
                .isEmpty();
    }

    private Sighting misplaced(String where) {
        String wanted =
                settings.map(each -> "/" + each.prefixLength() + " on " + each.device()).orElse("");
        return away(where, false, "it is " + where + " instead of " + wanted);
    }

    private static Sighting away(String target, boolean dead, String what) {
        return new Sighting.Away(
                MONITOR,
                target,
                dead,
                new Finding(
                        CHANGED,
                        "The VIP address was changed on this host: " + what,
                        "find out which program changes the addresses of this host"),
                "");
    }

    @Override
    public Mended repair(MonitorId what, Duration limit) {
        return new Mended.Withheld();
    }
}
