package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

@WebMvcTest
class ShopControllerTests {

    @Autowired
    MockMvcTester http;

    @MockitoBean
    Payments payments;

    @Test
    void passesTheTokenOn() {
        given(payments.pay(7L)).willReturn("paid");

        assertThat(http.post().uri("/orders/7/payment").header("Fencing-Token", "order:7;42;till-1"))
                .hasStatusOk()
                .hasBodyTextEqualTo("paid under token 42");
    }

    @Test
    void asksForAToken() {
        assertThat(http.post().uri("/orders/7/payment")).hasStatus(428);
    }
}
