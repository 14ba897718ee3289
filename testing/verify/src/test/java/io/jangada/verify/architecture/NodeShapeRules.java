package io.jangada.verify.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Set;

/** The rules that keep the parts of a node apart (decisions.md). {@link HouseRulesTest} applies them. */
final class NodeShapeRules {
    /** Requests and the wiring are data that parts pass on, and no parts themselves. */
    private static final Set<String> DATA =
            Set.of("Request", "GroupOperation", "RestoreRequest", "NodeWiring", "WorkerPool");

    /**
     * {@code LocalNode.assemble} creates a node without threads. These two classes connect it to those of its start.
     */
    private static final Set<String> SET_AT_THE_START = Set.of("Signal", "CallbackExecutor");

    /** Static methods and wrappers of the API give these classes no argument that could carry the value. */
    private static final Set<String> THREAD_LOCALS =
            Set.of("GroupScope", "SnapshotCalls", "SessionListener", "SessionFormat");

    static final ArchRule NO_FOREIGN_FIELDS = noClasses()
            .that()
            .resideInAPackage("io.jangada.node..")
            .should()
            .accessFieldWhere(DescribedPredicate.describe("it belongs to another part", NodeShapeRules::isForeign))
            .because("a part must be able to change its fields without a look at other parts");

    static final ArchRule NO_LATE_CALLBACKS = noFields()
            .that(DescribedPredicate.describe("hold a callback of the node", NodeShapeRules::isCallback))
            .should()
            .notBeFinal()
            .because("a part gets its collaborators in its constructor");

    static final ArchRule NO_THREAD_LOCALS = noFields()
            .that(DescribedPredicate.<JavaField>describe(
                    "are in the library and are not listed",
                    field -> field.getOwner()
                                    .getPackageName()
                                    .matches("io\\.jangada(\\.(api|node|session|storage|transport)\\b.*)?")
                            && !THREAD_LOCALS.contains(
                                    outermost(field.getOwner()).getSimpleName())))
            .should()
            .haveRawType(ThreadLocal.class)
            .because("an argument shows where a value comes from");

    static final ArchRule NO_PART_KNOWS_THE_NODE = noClasses()
            .that()
            .resideInAPackage("io.jangada.node.*..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("io\\.jangada\\.node\\.(LocalNode(\\$.*)?|NodeWiring)")
            .because("the node connects its parts, and they do not call it");

    static final ArchRule THE_LOOP_KNOWS_NO_DUTY = noClasses()
            .that()
            .haveNameMatching("io\\.jangada\\.node\\.(loop\\..*|host\\.HostedLoop(\\$.*)?)")
            .should()
            .dependOnClassesThat()
            .implement("io.jangada.node.duty.Duty")
            .because("a duty gets its input by type, and the loop reads only values");

    private NodeShapeRules() {}

    private static JavaClass outermost(JavaClass type) {
        return type.getEnclosingClass().map(NodeShapeRules::outermost).orElse(type);
    }

    private static boolean isForeign(JavaFieldAccess access) {
        JavaClass owner = access.getTargetOwner();
        boolean constant = access.getTarget()
                .resolveMember()
                .map(field -> field.getModifiers().contains(JavaModifier.STATIC))
                .orElse(true);
        return owner.getPackageName().startsWith("io.jangada.node")
                && !constant
                && !outermost(owner).equals(outermost(access.getOriginOwner()))
                && !DATA.contains(outermost(owner).getSimpleName())
                && !owner.isAssignableTo(Exception.class)
                && !owner.isAssignableTo("jdk.jfr.Event");
    }

    private static boolean isCallback(JavaField field) {
        String type = field.getRawType().getName();
        return field.getOwner().getPackageName().startsWith("io.jangada.node")
                && !SET_AT_THE_START.contains(field.getOwner().getSimpleName())
                && (type.startsWith("java.util.function.")
                        || type.equals("java.lang.Runnable")
                        || type.equals("java.util.concurrent.Executor"));
    }
}
