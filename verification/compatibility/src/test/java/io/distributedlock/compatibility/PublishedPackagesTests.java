package io.distributedlock.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("released")
class PublishedPackagesTests {

    @Test
    void eachPackageIsApiOrInternal() throws IOException {
        Set<String> published = new TreeSet<>();
        for (Path path : Jars.built()) {
            try (JarFile jar = new JarFile(path.toFile())) {
                jar.stream()
                        .map(JarEntry::getName)
                        .filter(name -> name.endsWith(".class") && !name.contains("/internal/"))
                        .forEach(name -> published.add(name.replaceFirst("[^/]*$", "*.java")));
            }
        }

        assertThat(published)
                .as("List a new package in <api> of pom.xml, or put it below one named internal")
                .containsExactlyInAnyOrder(
                        System.getProperty("lock.api").strip().split(",\\s*"));
    }
}
