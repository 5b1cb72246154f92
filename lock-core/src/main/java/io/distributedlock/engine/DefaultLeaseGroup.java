package io.distributedlock.engine;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.internal.lease.GroupRelease;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Leases that were acquired together. */
record DefaultLeaseGroup(List<LeaseHandle> handles) implements LeaseGroup {

    static DefaultLeaseGroup of(List<LeaseHandle> handles) {
        if (handles.size() > 1) {
            handles.forEach(LeaseHandle::markGrouped);
        }
        return new DefaultLeaseGroup(List.copyOf(handles));
    }

    /** Releases the acquired part of a failed group, in reverse order and without waiting for a transaction. */
    static void releaseUnused(List<LeaseHandle> taken) {
        taken.forEach(LeaseHandle::waiveMinHoldTime);
        release(taken);
    }

    private static void release(List<LeaseHandle> handles) {
        if (handles.size() <= GroupRelease.AT_ONCE || handles.getFirst().belongsToThread()) {
            GroupRelease.release(handles);
        } else {
            GroupRelease.releaseAsync(handles);
        }
    }

    @Override
    public List<Lease> leases() {
        return Collections.unmodifiableList(handles);
    }

    @Override
    public void close() {
        List<LeaseHandle> now = new ArrayList<>();
        for (LeaseHandle handle : handles.reversed()) {
            if (handle.isReleasedByClose()) {
                now.add(handle);
            }
        }
        release(now.reversed());
    }
}
