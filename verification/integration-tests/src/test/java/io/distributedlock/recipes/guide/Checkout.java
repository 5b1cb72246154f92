package io.distributedlock.recipes.guide;

import io.distributedlock.annotation.DistributedLock;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Checkout {

    @PostMapping("/orders/{id}/pay")
    @DistributedLock("order:#{#id}")
    public String pay(@PathVariable long id) throws InterruptedException {
        Thread.sleep(30_000); // the work
        return "paid";
    }
}
