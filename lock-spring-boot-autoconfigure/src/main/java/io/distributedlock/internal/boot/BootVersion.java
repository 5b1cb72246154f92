package io.distributedlock.internal.boot;

import org.springframework.boot.SpringBootVersion;

/**
 * A version of Spring Boot.
 *
 * @param text as Spring Boot reports it, such as {@code 3.5.16} or {@code 4.1.0-M1}
 */
public record BootVersion(String text) {

    /** Returns the version that the application runs on. */
    public static BootVersion current() {
        return new BootVersion(SpringBootVersion.getVersion());
    }

    /** Whether this version is older than the given one. */
    public boolean isBefore(int major, int minor) {
        String[] parts = text.split("\\D", 3);
        int ownMajor = Integer.parseInt(parts[0]);
        return ownMajor < major || (ownMajor == major && Integer.parseInt(parts[1]) < minor);
    }
}
