package io.distributedlock.actuate;

import org.springframework.test.context.TestPropertySource;

@TestPropertySource(properties = "management.endpoints.jmx.domain=webmvc")
class ExactNameOnWebMvcTests extends ExactNameContract {}
