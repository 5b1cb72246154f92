package io.distributedlock.actuate;

import org.junit.jupiter.api.Tag;
import org.springframework.test.context.TestPropertySource;

/** Uses a separate management port, whose context inherits the application's web filters. */
@TestPropertySource(
        properties = {
            "spring.main.web-application-type=reactive",
            "management.server.port=0",
            "management.server.address=127.0.0.1",
            "management.endpoints.jmx.domain=webflux"
        })
@Tag("integrations")
class ExactNameOnWebFluxTests extends ExactNameContract {}
