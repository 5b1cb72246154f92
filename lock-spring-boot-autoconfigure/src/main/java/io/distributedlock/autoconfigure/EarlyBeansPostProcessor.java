package io.distributedlock.autoconfigure;

import io.distributedlock.aop.MockedBeans;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Applies the library's post-processors to the singletons that existed before them, because another post-processor
 * depends on those singletons. Most of them cannot be registered earlier: they must see a bean after all ordered
 * post-processors. This one is unordered too, so its first callback comes when all are registered.
 */
final class EarlyBeansPostProcessor implements BeanPostProcessor {

    /** In the order in which Spring applies them. Applying one twice has no effect. */
    private static final List<String> PROCESSORS = List.of(
            "distributedLockEpochPostProcessor",
            "distributedLockEarlyValidationPostProcessor",
            "distributedLockRetryPostProcessor",
            "distributedLockCommitCheckPostProcessor");

    private final ConfigurableListableBeanFactory beans;
    private final MockedBeans mocks;
    private final AtomicBoolean isDone = new AtomicBoolean();

    EarlyBeansPostProcessor(ConfigurableListableBeanFactory beans, MockedBeans mocks) {
        this.beans = beans;
        this.mocks = mocks;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (isDone.compareAndSet(false, true)) {
            // The names include beans that are still being created.
            Stream.of(beans.getSingletonNames())
                    .filter(beans::containsSingleton)
                    .forEach(this::process);
        }
        return bean;
    }

    private void process(String name) {
        Object early = beans.getSingleton(name);
        if (early == null || mocks.isMock(early)) {
            return;
        }
        for (String processor : PROCESSORS) {
            if (beans.getSingleton(processor) instanceof BeanPostProcessor present) {
                present.postProcessAfterInitialization(early, name);
            }
        }
    }
}
