package org.pgwatchdog.itest;

import java.time.Duration;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.pgwatchdog.itest.net.ControlGroup;
import org.pgwatchdog.itest.net.CpuAccount;
import org.pgwatchdog.testrunner.CpuTimeRecorder;

/// Gives each test class a [CpuAccount], and reports its CPU time for the summary of `./test`.
final class CpuAccounting
        implements BeforeAllCallback,
                BeforeClassTemplateInvocationCallback,
                BeforeEachCallback,
                AfterAllCallback {
    private static final ExtensionContext.Namespace ACCOUNTS =
            ExtensionContext.Namespace.create(CpuAccounting.class);

    private static final boolean SUPPORTED = ControlGroup.obstacle().isEmpty();

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeClassTemplateInvocation(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (SUPPORTED) {
            Duration used = account(context).cpuTime();
            context.publishReportEntry(
                    CpuTimeRecorder.REPORT_KEY, String.valueOf(used.toSeconds()));
        }
    }

    /// JUnit can run the parts of a class on different threads.
    private static void enter(ExtensionContext context) {
        if (SUPPORTED) {
            account(context).enter();
        }
    }

    /// An account lasts until the end of the run, because the [SharedClusters] outlive the class that has started them.
    private static CpuAccount account(ExtensionContext context) {
        return context.getRoot()
                .getStore(ACCOUNTS)
                .getOrComputeIfAbsent(
                        context.getRequiredTestClass(), CpuAccount::new, CpuAccount.class);
    }
}
