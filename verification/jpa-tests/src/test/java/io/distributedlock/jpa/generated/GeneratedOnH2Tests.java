package io.distributedlock.jpa.generated;

import org.junit.jupiter.api.Tag;

@Tag("integrations")
class GeneratedOnH2Tests extends GeneratedRequests {

    GeneratedOnH2Tests() {
        super(400);
    }

    @Override
    String url() {
        return "jdbc:h2:mem:school;USER=sa;DB_CLOSE_DELAY=-1";
    }
}
