package smoke;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassReader;
import org.springframework.asm.Opcodes;
import org.springframework.boot.SpringBootVersion;

/** Finds linkage errors that the JVM reports only lazily: missing classes and members, and unimplemented methods. */
class LinkTests {

    /** The unresolved references of each class in the published jars. */
    private static final Map<String, Set<String>> UNRESOLVED = new TreeMap<>();

    @BeforeAll
    static void readThePublishedJars() throws IOException {
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (new File(path).getName().matches("lock-.*\\.jar")) {
                try (JarFile jar = new JarFile(path)) {
                    for (JarEntry entry : Collections.list(jar.entries())) {
                        if (entry.getName().endsWith(".class")) {
                            ClassReader file = new ClassReader(jar.getInputStream(entry));
                            UNRESOLVED.put(file.getClassName().replace('/', '.'), unresolved(file));
                        }
                    }
                }
            }
        }
    }

    @Test
    void readsAllModulesWithTheRequestedVersion() {
        assertThat(SpringBootVersion.getVersion()).isEqualTo(System.getProperty("smoke.boot"));
        for (String module : "engine redis zookeeper etcd mongodb jdbc autoconfigure boot3 test testkit".split(" ")) {
            assertThat(UNRESOLVED.keySet()).anyMatch(name -> name.startsWith("io.distributedlock." + module + "."));
        }
    }

    @Test
    void everyReferenceResolves() {
        List<String> unguarded = UNRESOLVED.entrySet().stream()
                .filter(type -> !Guarded.CLASSES.contains(type.getKey()))
                .flatMap(type -> type.getValue().stream().map(missing -> "\n" + type.getKey() + ": " + missing))
                .toList();

        assertThat(unguarded).isEmpty();
    }

    @Test
    void listsOnlyClassesThatNeedTheirGuard() {
        assertThat(Guarded.CLASSES)
                .allSatisfy(name -> assertThat(UNRESOLVED.get(name)).as(name).isNotEmpty());
    }

    private static Set<String> unresolved(ClassReader file) {
        Set<String> missing = new TreeSet<>();
        References references = new References(file);
        references.classes.stream()
                .filter(name -> Declarations.of(name).isEmpty())
                .forEach(missing::add);
        for (References.Member used : references.members) {
            Declarations.of(used.owner())
                    .filter(owner -> owner.members().noneMatch(declared -> matches(used, declared)))
                    .ifPresent(owner -> missing.add(used.owner() + "." + used.name() + " " + used.descriptor()));
        }
        Declarations self = Declarations.of(file.getClassName()).orElseThrow();
        if (!self.isAbstract()) {
            List<Declarations.Member> all = self.members().toList();
            all.stream()
                    .filter(Declarations.Member::isAbstract)
                    .filter(method -> all.stream()
                            .noneMatch(other -> !other.isAbstract()
                                    && other.name().equals(method.name())
                                    && other.descriptor().equals(method.descriptor())))
                    .forEach(method -> missing.add("an implementation of " + method.name() + method.descriptor()));
        }
        return missing;
    }

    private static boolean matches(References.Member used, Declarations.Member declared) {
        boolean visible = used.owner().startsWith("io/distributedlock/")
                || (declared.access() & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0;
        boolean anySignature = used.owner().matches("java/lang/invoke/(Method|Var)Handle");
        return visible
                && declared.name().equals(used.name())
                && (anySignature || declared.descriptor().startsWith(used.descriptor()));
    }
}
