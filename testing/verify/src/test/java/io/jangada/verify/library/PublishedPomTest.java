package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * Checks the published POMs. They may refer only to published modules, because other programs cannot resolve the
 * others.
 */
final class PublishedPomTest {
    private static final String GROUP = "io.jangada";
    /** A row with a dependency and a license. */
    private static final Pattern LICENSED = Pattern.compile("(?m)^\\| `([\\w.-]+:[\\w.-]+)` \\| [A-Z][^|]+ \\|");
    /** The version in a snippet for Maven or Gradle. */
    private static final Pattern SNIPPET_VERSION =
            Pattern.compile("jangada[a-z-]*(?::|</artifactId>\\s*<version>)([0-9][^<\"]*)");
    /** The versions in the chart. */
    private static final Pattern CHART_VERSION = Pattern.compile("(?m)^(?:version|appVersion): (.+)$");

    private final Set<String> published = published();

    @Test
    void aPublishedPomNeedsOnlyPublishedModules() throws Exception {
        assertThat(published).contains("jangada", "jangada-core", "jangada-server", "jangada-cli");
        for (String artifact : published) {
            Element pom = read(folder(artifact).resolve("target/published-pom.xml"));
            assertThat(text(pom, "artifactId")).isEqualTo(artifact);
            assertThat(children(pom, "parent")).as("parent of %s", artifact).isEmpty();
            for (Element dependency : dependencies(pom)) {
                String name = artifact + " -> " + text(dependency, "artifactId");
                assertThat(text(dependency, "version"))
                        .as("version of %s", name)
                        .matches("[0-9][^$]*");
                assertThat(text(dependency, "scope")).as("scope of %s", name).isNotEqualTo("test");
                if (text(dependency, "groupId").equals(GROUP)) {
                    assertThat(published).as(name).contains(text(dependency, "artifactId"));
                }
            }
        }
    }

    @Test
    void aPublishedPomDescribesItsModule() throws Exception {
        for (String artifact : published) {
            Element pom = read(folder(artifact).resolve("target/published-pom.xml"));
            assertThat(text(pom, "name")).as("name of %s", artifact).isNotEmpty();
            assertThat(text(pom, "description"))
                    .as("description of %s", artifact)
                    .isNotEmpty();
            assertThat(children(pom, "licenses")).as("licences of %s", artifact).hasSize(1);
        }
    }

    @Test
    void theBomNamesEachModuleThatIsDeployed() {
        Set<String> deployed = new TreeSet<>();
        for (Path pom : SourceTree.files("pom.xml")) {
            Element module = read(pom);
            if (!text(module, "packaging").equals("pom")
                    && !SourceTree.read(pom).contains("<maven.deploy.skip>true</maven.deploy.skip>")) {
                deployed.add(text(module, "artifactId"));
            }
        }
        assertThat(published).isEqualTo(deployed);
    }

    @Test
    void thePageOfDependenciesNamesEachOneWithItsLicense() {
        Set<String> needed = new TreeSet<>();
        for (String artifact : published) {
            for (Element dependency : dependencies(read(folder(artifact).resolve("target/published-pom.xml")))) {
                if (!text(dependency, "groupId").equals(GROUP)) {
                    needed.add(text(dependency, "groupId") + ":" + text(dependency, "artifactId"));
                }
            }
        }
        String page = SourceTree.read(SourceTree.root().resolve("docs/internals/dependencies.md"));
        assertThat(LICENSED.matcher(page).results().map(row -> row.group(1)))
                .containsExactlyInAnyOrderElementsOf(needed);
    }

    /** JUnit is the only library that no archive and no jar contains. */
    @Test
    void eachLibraryWithAnotherLicenseThanApacheHasItsNotice() {
        String page = SourceTree.read(SourceTree.root().resolve("docs/internals/dependencies.md"));
        List<String> others = LICENSED.matcher(page)
                .results()
                .filter(row -> !row.group().contains("| Apache 2.0"))
                .map(row -> row.group(1))
                .filter(name -> !name.startsWith("org.junit."))
                .toList();
        assertThat(SourceTree.read(SourceTree.root().resolve("NOTICE"))).contains(others);
    }

    @Test
    void onePropertySetsTheVersionOfAllModules() {
        for (Path pom : SourceTree.files("pom.xml")) {
            Element module = read(pom);
            Element versioned = children(module, "parent").stream().findFirst().orElse(module);
            assertThat(text(versioned, "version")).as("version in %s", pom).isEqualTo("${revision}");
        }
    }

    @Test
    void thePagesAndTheChartNameTheDefaultVersion() {
        Element bom = read(SourceTree.root().resolve("bom/pom.xml"));
        String version = text(children(bom, "properties").get(0), "revision");
        assertThat(SourceTree.files(".md").stream()
                        .flatMap(file ->
                                SNIPPET_VERSION.matcher(SourceTree.read(file)).results())
                        .map(match -> match.group(1)))
                .containsOnly(version);
        String chart = SourceTree.read(SourceTree.root().resolve("deploy/helm/jangada/Chart.yaml"));
        assertThat(CHART_VERSION.matcher(chart).results().map(match -> match.group(1)))
                .containsExactly(version, version);
        assertThat(SourceTree.read(SourceTree.root().resolve("CHANGELOG.md"))).contains("\n## " + version);
    }

    /** Returns the version of this build. */
    static String version() {
        return text(read(folder("jangada").resolve("target/published-pom.xml")), "version");
    }

    /** Returns the names of the modules in the BOM. */
    static Set<String> published() {
        Element bom = read(SourceTree.root().resolve("bom/pom.xml"));
        Set<String> artifacts = new TreeSet<>();
        for (Element dependency :
                dependencies(children(bom, "dependencyManagement").get(0))) {
            artifacts.add(text(dependency, "artifactId"));
        }
        return artifacts;
    }

    static Path folder(String artifact) {
        return SourceTree.files("pom.xml").stream()
                .filter(pom -> text(read(pom), "artifactId").equals(artifact))
                .map(Path::getParent)
                .findFirst()
                .orElseThrow();
    }

    private static Element read(Path pom) {
        try {
            return DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(pom.toFile())
                    .getDocumentElement();
        } catch (Exception e) {
            throw new IllegalStateException("Cannot read " + pom + ". Build all modules with mvn verify.", e);
        }
    }

    private static List<Element> dependencies(Element parent) {
        List<Element> found = new ArrayList<>();
        children(parent, "dependencies").forEach(list -> found.addAll(children(list, "dependency")));
        return found;
    }

    /** Returns the text of the child with this name, or "" if there is none. */
    private static String text(Element parent, String name) {
        List<Element> found = children(parent, name);
        return found.isEmpty() ? "" : found.get(0).getTextContent().strip();
    }

    private static List<Element> children(Element parent, String name) {
        List<Element> found = new ArrayList<>();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element element && element.getTagName().equals(name)) {
                found.add(element);
            }
        }
        return found;
    }
}
