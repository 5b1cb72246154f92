package io.distributedlock.observe;

import static java.util.Objects.requireNonNullElse;

import io.distributedlock.internal.name.NameTemplate;
import io.distributedlock.observe.LockObservation.HighCardinality;
import io.distributedlock.observe.LockObservation.LowCardinality;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;

/** The default convention, with the tags that {@link LockObservation} describes. Extend it to add tags. */
public class DefaultLockObservationConvention implements LockObservationConvention {

    /** Creates the convention. */
    public DefaultLockObservationConvention() {}

    @Override
    public KeyValues getLowCardinalityKeyValues(LockObservationContext context) {
        return KeyValues.of(
                LowCardinality.LOCK_NAME.withValue(
                        requireNonNullElse(context.request().template(), NameTemplate.UNDECLARED)),
                LowCardinality.OUTCOME.withValue(requireNonNullElse(context.outcome(), KeyValue.NONE_VALUE)));
    }

    @Override
    public KeyValues getHighCardinalityKeyValues(LockObservationContext context) {
        KeyValues values = KeyValues.of(
                HighCardinality.LOCK_KEY.withValue(context.request().name()));
        if (context.holder() != null) {
            values = values.and(
                    HighCardinality.LOCK_HOLDER.withValue(context.holder().toString()));
        }
        if (context.fencingToken() != null) {
            values = values.and(HighCardinality.FENCING_TOKEN.withValue(
                    context.fencingToken().toString()));
        }
        return values;
    }
}
