package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.core.io.FileSystemResource;
import org.springframework.mock.env.MockEnvironment;

class LockNamespaceTests {

    @TempDir
    private Path directory;

    private String namespaceFromAFileWith(String name) throws IOException {
        Path file = Files.writeString(directory.resolve("application.properties"), "spring.application.name=" + name);
        MockEnvironment environment = new MockEnvironment();
        new PropertiesPropertySourceLoader()
                .load("file", new FileSystemResource(file))
                .forEach(environment.getPropertySources()::addFirst);
        return LockNamespace.of(Binder.get(environment).bindOrCreate("lock", LockProperties.class), environment);
    }

    @ParameterizedTest
    @ValueSource(strings = {"상점", "сервис-2"})
    void messageNamesTheEncodingAndAFixThatWorks(String name) throws IOException {
        Throwable failure = catchThrowable(() -> namespaceFromAFileWith(name));

        assertThat(failure).hasMessageContainingAll(name, ".properties file as ISO 8859-1", "application.yml");
        String escaped = failure.getMessage().replaceFirst("(?s).*write it as ([^.\\s]+).*", "$1");
        assertThat(namespaceFromAFileWith(escaped)).isEqualTo(name);
    }
}
