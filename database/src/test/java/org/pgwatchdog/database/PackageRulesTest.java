package org.pgwatchdog.database;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/// What this module may know of.
class PackageRulesTest {
    @Test
    void knowsOnlyHowToRunCommands() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "org.pgwatchdog.database..",
                        "org.pgwatchdog.command..",
                        "java..",
                        "org.slf4j",
                        "org.jspecify..")
                .check(
                        new ClassFileImporter()
                                .withImportOption(new ImportOption.DoNotIncludeTests())
                                .importPackages("org.pgwatchdog.database"));
    }
}
