package smoke;

import static org.assertj.core.api.Assertions.assertThatException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.boot.SpringApplication;

@EnabledIfSystemProperty(named = "smoke.boot", matches = "3\\.[0-4]\\..*")
class UnsupportedVersionTests {

    @Test
    void startupFailsWithTheSupportedVersions() {
        assertThatException()
                .isThrownBy(
                        () -> SpringApplication.run(SmokeApplication.class, "--server.port=0", "--lock.backend=memory")
                                .close())
                .withMessageContainingAll("support Spring Boot 3.5 and 4.0", System.getProperty("smoke.boot"));
    }
}
