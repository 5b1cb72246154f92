package io.distributedlock.test.tutorial;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** The application of docs/getting-started.md. */
@SpringBootApplication
class DemoApplication {}
