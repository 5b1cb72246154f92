package io.distributedlock.sample.server;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;

/**
 * The running store and its port. The instance that runs it writes this to a file for the others.
 *
 * @param product a display name, such as {@code ZooKeeper 3.9.5 (embedded)}
 */
record RunningStore(StoreKind kind, String product, int port) {

    static RunningStore read(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        }
        return new RunningStore(
                StoreKind.valueOf(properties.getProperty("kind")),
                properties.getProperty("product"),
                Integer.parseInt(properties.getProperty("port")));
    }

    void write(Path file) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("kind", kind.name());
        properties.setProperty("product", product);
        properties.setProperty("port", String.valueOf(port));
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        try (Writer writer = Files.newBufferedWriter(temporary)) {
            properties.store(writer, null);
        }
        Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING);
    }
}
