package io.distributedlock.actuate.internal;

import io.distributedlock.actuate.LocksEndpoint;
import io.distributedlock.actuate.LocksEndpoint.LockDescriptor;
import io.distributedlock.actuate.LocksEndpoint.ReleaseDescriptor;
import java.util.Arrays;
import java.util.Collection;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.jmx.annotation.EndpointJmxExtension;

/**
 * The endpoint over JMX. A string is the exact name; an array or list is joined with slashes. The parameters are
 * objects because Spring would split a string at commas to make an array, and join an array to make a string.
 */
@EndpointJmxExtension(endpoint = LocksEndpoint.class)
public final class LocksJmxExtension {

    private final LocksEndpoint endpoint;

    public LocksJmxExtension(LocksEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    @ReadOperation
    public LockDescriptor lock(Object name) {
        return endpoint.lock(parts(name));
    }

    @DeleteOperation
    public ReleaseDescriptor release(Object name) {
        return endpoint.release(parts(name));
    }

    private static String[] parts(Object name) {
        if (name instanceof Object[] array) {
            return parts(Arrays.asList(array));
        }
        return name instanceof Collection<?> list
                ? list.stream().map(String::valueOf).toArray(String[]::new)
                : new String[] {name.toString()};
    }
}
