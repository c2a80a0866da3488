package org.pgwatchdog.simulator.replication;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The code that the simulation runs gets its time, its threads and its random numbers only from `Scheduler`.
final class SchedulingRulesTest {
    private static final String SIMULATED =
            "org\\.pgwatchdog\\.(replication\\..*|command\\.time\\..*|daemon\\.failover\\.(LocalFencing|Leadership|UnpermittedPrimaries|WithheldPermits).*)";

    /// These classes are on the other side of the interfaces that the simulation implements, or compare certificates with the date.
    private static final String NOT_SIMULATED = ".*\\.(Workers|Sql|ServerReadiness)(\\$.*)?";

    private static final Pattern BYPASS =
            Pattern.compile(
                    String.join(
                            "|",
                            "System\\.(nanoTime|currentTimeMillis)",
                            "java\\.time\\.\\w+\\.now\\(",
                            "^java\\.[\\w.]*(Random|\\.random|Executor|Timer|\\.parallel)",
                            "Thread\\.(<init>|sleep|ofPlatform|startVirtualThread)",
                            "LockSupport\\.park",
                            "\\.wait\\(",
                            "^java\\.util\\.concurrent\\..*, java\\.util\\.concurrent\\.TimeUnit\\)",
                            "CompletableFuture\\.\\w+Async\\((?!.*Executor)"));

    @Test
    void nothingBypassesTheScheduler() {
        JavaClasses classes =
                new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .withImportOption(location -> !location.contains("-tests.jar"))
                        .importPackages(
                                "org.pgwatchdog.replication",
                                "org.pgwatchdog.command.time",
                                "org.pgwatchdog.daemon.failover");
        DescribedPredicate<JavaAccess<?>> bypasses =
                DescribedPredicate.describe(
                        "the scheduler is bypassed",
                        access -> BYPASS.matcher(access.getTarget().getFullName()).find());
        noClasses()
                .that()
                .haveNameMatching(SIMULATED)
                .and()
                .haveNameNotMatching(NOT_SIMULATED)
                .should()
                .accessTargetWhere(bypasses)
                .check(classes);
        assertThat(
                        noClasses()
                                .that()
                                .haveNameMatching(NOT_SIMULATED)
                                .should()
                                .accessTargetWhere(bypasses)
                                .evaluate(classes)
                                .hasViolation())
                .as("the rule finds the known uses")
                .isTrue();
    }
}
