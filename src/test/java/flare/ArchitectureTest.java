package flare;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static com.tngtech.archunit.library.plantuml.rules.PlantUmlArchCondition.Configuration.consideringOnlyDependenciesInAnyPackage;
import static com.tngtech.archunit.library.plantuml.rules.PlantUmlArchCondition.adhereToPlantUmlDiagram;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import flare.util.Hashes;
import flare.util.Labels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Checks the order of the packages, the diagram of their subpackages, and where each library is used. */
@AnalyzeClasses(packages = "flare", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

    /** A row of the package table in ARCHITECTURE.md. */
    private static final Pattern PACKAGE_ROW = Pattern.compile("(?m)^\\| \\[`(\\w+)`]\\(src/main/java/flare/\\1\\)");

    private static final String[] JDK_AND_NULLNESS = {"java..", "org.jspecify.."};

    @ArchTest
    static void packagesUseOnlyThoseAboveThemInTheTable(JavaClasses code) throws IOException {
        List<String> order = PACKAGE_ROW
                .matcher(Files.readString(Path.of("ARCHITECTURE.md")))
                .results()
                .map(row -> "flare." + row.group(1))
                .toList();
        assertThat(code.getPackage("flare").getSubpackages())
                .extracting(JavaPackage::getName)
                .containsExactlyInAnyOrderElementsOf(order);
        // The last two packages start servers. They may also use the root package.
        for (int row = 0; row < order.size() - 2; row++) {
            String[] allowed =
                    order.subList(0, row + 1).stream().map(name -> name + "..").toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAPackage(allowed[row])
                    .should()
                    .dependOnClassesThat(resideInAPackage("flare..").and(resideOutsideOf(allowed)))
                    .check(code);
        }
    }

    @ArchTest
    static void subpackagesFollowTheDiagram(JavaClasses code) {
        for (String name : List.of("http", "data", "metadata", "auth", "object", "background", "sync", "s3", "admin")) {
            String packages = "flare." + name + "..";
            classes()
                    .that()
                    .resideInAPackage(packages)
                    .should(adhereToPlantUmlDiagram(
                            Path.of("docs", "architecture.puml"), consideringOnlyDependenciesInAnyPackage(packages)))
                    .check(code);
        }
    }

    @ArchTest
    static final ArchRule NO_PACKAGE_CYCLES =
            slices().matching("flare.(**)").should().beFreeOfCycles();

    /** An application that embeds Flare may use another logging backend. */
    @ArchTest
    static final ArchRule ONLY_THE_SERVER_NEEDS_LOGBACK = noClasses()
            .that()
            .resideOutsideOfPackage("flare.telemetry..")
            .and()
            .doNotHaveSimpleName("ServerSetup")
            .should()
            .dependOnClassesThat(resideInAPackage("ch.qos.logback..").or(simpleName("Logging")));

    @ArchTest
    static final ArchRule MODEL_NEEDS_NOTHING_BUT_THE_JDK = classes()
            .that()
            .resideInAPackage("flare.model..")
            .should()
            .onlyDependOnClassesThat(resideInAPackage("flare.model..").or(resideInAnyPackage(JDK_AND_NULLNESS)));

    @ArchTest
    static final ArchRule SIGNATURES_NEED_NOTHING_BUT_THE_JDK = classes()
            .that()
            .resideInAPackage("flare.auth.sigv4..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "flare.auth.sigv4..", "flare.model..", "java..", "javax.crypto..", "org.jspecify..")
                    .or(equivalentTo(Hashes.class)));

    @ArchTest
    static final ArchRule POLICIES_ARE_PURE = classes()
            .that()
            .resideInAPackage("flare.auth.policy..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "flare.auth.policy..",
                            "flare.model..",
                            "java..",
                            "com.fasterxml.jackson..",
                            "org.jspecify..")
                    .or(equivalentTo(Labels.class))
                    .or(nameMatching("flare\\.auth\\.iam\\.(Principal(\\$.*)?|Restrictions)")));

    /** The other metadata subpackages have public classes only for each other. */
    @ArchTest
    static final ArchRule METADATA_EXPOSES_ONLY_ITS_ENTRY_POINTS = noClasses()
            .that()
            .resideOutsideOfPackage("flare.metadata..")
            .should()
            .dependOnClassesThat(resideInAPackage("flare.metadata..")
                    .and(resideOutsideOf(
                            "flare.metadata",
                            "flare.metadata.peer",
                            "flare.metadata.recovery",
                            "flare.metadata.backup"))
                    .and(DescribedPredicate.not(simpleName("RaftTransport"))));

    /** Other packages use only the S3 endpoint's top-level package and the services that it is constructed with. */
    @ArchTest
    static final ArchRule S3_IS_ITS_PORT = noClasses()
            .that()
            .resideOutsideOfPackages("flare.s3..", "flare.admin.minio")
            .should()
            .dependOnClassesThat(resideInAPackage("flare.s3..")
                    .and(resideOutsideOf("flare.s3"))
                    .and(DescribedPredicate.not(simpleName("Services"))));

    /** MinIO's admin API is served on the S3 port, and shares its requests and signatures. */
    @ArchTest
    static final ArchRule MINIO_ADMIN_API_USES_ONLY_S3_REQUESTS_AND_SIGNATURES = noClasses()
            .that()
            .resideInAPackage("flare.admin.minio")
            .should()
            .dependOnClassesThat(
                    resideInAPackage("flare.s3..").and(resideOutsideOf("flare.s3", "flare.s3.wire", "flare.s3.authn")));

    /** Other packages use only the interfaces, their implementations, and what those are constructed with. */
    @ArchTest
    static final ArchRule OBJECT_EXPOSES_ONLY_API_AND_SERVICES = noClasses()
            .that()
            .resideOutsideOfPackage("flare.object..")
            .should()
            .dependOnClassesThat(resideInAPackage("flare.object..")
                    .and(resideOutsideOf("flare.object", "flare.object.service", "flare.object.rules"))
                    .and(DescribedPredicate.not(simpleName("ObjectEnvironment"))));

    /** Other packages use only the entry point, the types that it returns, and the node map feed. */
    @ArchTest
    static final ArchRule REPAIR_EXPOSES_ONLY_ITS_API = noClasses()
            .that()
            .resideOutsideOfPackage("flare.background.repair..")
            .should()
            .dependOnClassesThat(resideInAPackage("flare.background.repair..")
                    .and(resideOutsideOf("flare.background.repair"))
                    .and(DescribedPredicate.not(nameMatching(".*\\.("
                            + "ReclaimReport|Rebalance|RebalanceReport"
                            + "|Scrub|ScrubReport|DiskFsck|DiskReport|RemovalReport|NodeMapFeed)(\\$.*)?"))));

    /** The exceptions use only the TLS and Protobuf libraries that Ratis ships. */
    @ArchTest
    static final ArchRule RATIS_IS_USED_ONLY_FOR_THE_LOG = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "flare.metadata.raft", "flare.metadata.ratis", "flare.metadata.group", "flare.metadata.files")
            .and()
            .doNotHaveSimpleName("NativeTls")
            .should()
            .dependOnClassesThat(
                    resideInAPackage("org.apache.ratis..").and(resideOutsideOf("..com.google.protobuf..")));

    /** A server that needs no derived certificates, MinIO keys or key shares must not pay for loading this large, signed library. */
    @ArchTest
    static final ArchRule BOUNCY_CASTLE_IS_LOADED_ONLY_ON_DEMAND = noClasses()
            .that()
            .doNotHaveSimpleName("DerivedAuthority")
            .and()
            .doNotHaveSimpleName("Argon2")
            .and()
            .doNotHaveSimpleName("Shamir")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.bouncycastle..");

    @ArchTest
    static final ArchRule JUNIT_IS_OPTIONAL = onlyIn("org.junit..", "flare.junit");

    @ArchTest
    static final ArchRule JOSE_IS_USED_ONLY_FOR_OIDC = onlyIn("com.nimbusds..", "flare.auth.oidc");

    /** These libraries are optional, so only the classes that are loaded for their kind of target may refer to them. */
    @ArchTest
    static final ArchRule BROKER_CLIENTS_ARE_LOADED_ONLY_ON_DEMAND = noClasses()
            .that()
            .haveNameNotMatching(
                    "flare\\.sync\\.events\\.send\\.(KafkaResponseGuard|(Kafka|Amqp|Nats)Publisher|VerifyingNatsPort).*")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.kafka..", "com.rabbitmq..", "io.nats..");

    @ArchTest
    static final ArchRule ROCKSDB_IS_USED_ONLY_FOR_ROWS = noClasses()
            .that()
            .resideOutsideOfPackages("flare.metadata.rows", "flare.util.rocksdb")
            .and()
            .haveNameNotMatching("flare\\.data\\.pack\\.RocksRows(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.rocksdb..");

    @ArchTest
    static final ArchRule PROTOCOL_BUFFERS_STAY_IN_THE_LOG_AND_ROWS = onlyIn(
            "org.apache.ratis.thirdparty.com.google.protobuf..",
            "flare.metadata.wire",
            "flare.metadata.codec",
            "flare.metadata.rows",
            "flare.metadata.query",
            "flare.metadata.state",
            "flare.metadata.fsck",
            "flare.metadata.raft",
            "flare.metadata.ratis",
            "flare.metadata.group",
            "flare.metadata.files");

    @ArchTest
    static final ArchRule METADATA_USES_PEKKO_ONLY_IN_PEER = noClasses()
            .that()
            .resideInAPackage("flare.metadata..")
            .and()
            .resideOutsideOfPackage("flare.metadata.peer")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.pekko..");

    @ArchTest
    static final ArchRule HOCON_IS_READ_IN_CONFIG = noClasses()
            .that()
            .resideOutsideOfPackages("flare.config..", "flare", "flare.node", "flare.junit")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.typesafe.config..");

    @ArchTest
    static final ArchRule HTTP_STAYS_AT_THE_EDGES = noClasses()
            .that()
            .resideInAnyPackage(
                    "flare.model..",
                    "flare.config..",
                    "flare.metadata..",
                    "flare.data.health..",
                    "flare.placement..",
                    "flare.background..",
                    "flare.chunk..",
                    "flare.object..",
                    "flare.s3.authz",
                    "flare.s3.authn",
                    "flare.s3.route")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.pekko.http..");

    @ArchTest
    static final ArchRule XML_STAYS_IN_ITS_READER_AND_ITS_WRITER = noClasses()
            .that()
            .haveNameNotMatching("flare\\.(s3\\.wire\\.XmlWriter|util\\.xml\\.XmlElement)(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("javax.xml..", "org.w3c.dom..", "org.xml.sax..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule ONLY_THE_COMMAND_LINE_PRINTS = noClasses()
            .that()
            .resideOutsideOfPackages("flare", "flare.node", "flare.cli..")
            .should()
            .accessField(System.class, "out")
            .orShould()
            .accessField(System.class, "err");

    @ArchTest
    static final ArchRule LOGS_GO_THROUGH_SLF4J =
            noClasses().should().dependOnClassesThat().resideInAPackage("java.util.logging..");

    private static ArchRule onlyIn(String library, String... packages) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(packages)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library);
    }

    private static DescribedPredicate<JavaClass> resideOutsideOf(String... packages) {
        return DescribedPredicate.not(resideInAnyPackage(packages));
    }
}
