package io.distributedlock.recipes;

import static org.mockito.BDDMockito.given;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webflux.test.autoconfigure.WebFluxTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.reactive.server.WebTestClient;

@WebFluxTest
class ReactiveShopControllerTests {

    @Autowired
    WebTestClient http;

    @MockitoBean
    Payments payments;

    @Test
    void passesTheTokenOn() {
        given(payments.pay(7L)).willReturn("paid");

        http.post()
                .uri("/orders/7/payment")
                .header("Fencing-Token", "order:7;42;till-1")
                .exchange()
                .expectStatus()
                .isOk()
                .expectBody(String.class)
                .isEqualTo("paid under token 42");
    }
}
