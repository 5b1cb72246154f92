package io.distributedlock.recipes;

import io.distributedlock.fencing.FencingToken;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class ShopController {

    private final Payments payments;

    ShopController(Payments payments) {
        this.payments = payments;
    }

    @PostMapping("/orders/{id}/payment")
    String pay(@PathVariable Long id, FencingToken token) {
        return payments.pay(id) + " under token " + token.number();
    }
}
