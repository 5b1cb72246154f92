package io.distributedlock.autoconfigure;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.util.StreamUtils;

/** The properties of this library, as its configuration metadata describes them to IDEs. */
final class ConfigurationMetadata {

    private static final String FILE = "META-INF/spring-configuration-metadata.json";

    private ConfigurationMetadata() {}

    record Property(
            String name,
            String type,
            String description,
            @Nullable Object defaultValue) {

        private static Property of(Map<?, ?> values) {
            return new Property(
                    String.valueOf(values.get("name")),
                    String.valueOf(values.get("type")),
                    String.valueOf(values.get("description")),
                    values.get("defaultValue"));
        }
    }

    /** Returns the properties by name. Skips the test if this module was compiled without annotation processors. */
    static List<Property> properties() {
        // Bypasses the class loader, because other libraries have a file with the same name.
        URL classes = LockProperties.class.getProtectionDomain().getCodeSource().getLocation();
        try (InputStream file = URI.create(classes + FILE).toURL().openStream()) {
            Map<String, Object> metadata =
                    JsonParserFactory.getJsonParser().parseMap(StreamUtils.copyToString(file, StandardCharsets.UTF_8));
            return ((List<?>) metadata.get("properties"))
                    .stream()
                            .map(property -> Property.of((Map<?, ?>) property))
                            .sorted(Comparator.comparing(Property::name))
                            .toList();
        } catch (IOException _) {
            return Assumptions.abort(FILE + " was not generated: compile with annotation processors, as Maven does");
        }
    }
}
