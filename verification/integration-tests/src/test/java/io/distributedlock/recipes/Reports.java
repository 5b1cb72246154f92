package io.distributedlock.recipes;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnContention;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;

@Service
class Reports {

    @DistributedLock(name = "report", waitTime = "0", minHoldTime = "30s", onContention = OnContention.SKIP)
    public @Nullable String write() {
        return "written";
    }
}
