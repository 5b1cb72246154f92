package smoke;

import io.distributedlock.LockManager;
import io.distributedlock.annotation.DistributedLock;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

@RestController
public class Orders {

    private final LockManager locks;

    Orders(LockManager locks) {
        this.locks = locks;
    }

    @GetMapping("/orders/{id}/payment")
    @DistributedLock("order:#{#id}")
    public String pay(@PathVariable long id) {
        return "paid under " + locks.current().orElseThrow().name();
    }

    @DistributedLock("order:#{#id}")
    public void whileLocked(String id, Runnable work) {
        work.run();
    }
}
