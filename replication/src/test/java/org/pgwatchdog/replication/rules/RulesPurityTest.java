package org.pgwatchdog.replication.rules;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.ProgressRate;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.advice.Obstacle;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.report.Measurements;

/// The rules decide by their arguments alone: no threads, clocks, I/O, loggers or chance.
final class RulesPurityTest {
    private static final JavaClasses RULES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackagesOf(
                            Succession.class,
                            Measurements.class,
                            FindingKind.class,
                            Epoch.class,
                            Members.class,
                            Obstacle.class);

    @Test
    void theyKnowOnlyValuesAndCollections() {
        classes()
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage(
                                        Succession.class.getPackageName(),
                                        Measurements.class.getPackageName(),
                                        FindingKind.class.getPackageName(),
                                        Epoch.class.getPackageName(),
                                        Members.class.getPackageName(),
                                        "java.nio.charset",
                                        Obstacle.class.getPackageName(),
                                        "java.lang",
                                        "java.util",
                                        "java.util.function",
                                        "java.util.regex",
                                        "java.util.stream",
                                        "org.jspecify..")
                                .or(
                                        belongToAnyOf(
                                                Duration.class,
                                                WalPosition.class,
                                                LongStep.Kind.class,
                                                ProgressRate.class,
                                                StepProgress.class)))
                .check(RULES);
    }

    @Test
    void theyAskTheSystemNothing() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(
                        System.class,
                        Thread.class,
                        Runtime.class,
                        ProcessBuilder.class,
                        Random.class)
                .orShould()
                .callMethod(Math.class, "random")
                .check(RULES);
    }
}
