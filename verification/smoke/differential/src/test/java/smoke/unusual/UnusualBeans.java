package smoke.unusual;

import io.distributedlock.annotation.DistributedLock;
import java.util.function.Supplier;
import org.springframework.aop.framework.ProxyFactoryBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.scheduling.annotation.Scheduled;

/** Each public class is an application. They also run without the starter, where the JVM ignores its annotations. */
public final class UnusualBeans {

    private UnusualBeans() {}

    @Import(ProxyDefinition.class)
    public static class TargetOfAProxyFactory {}

    /** What an XML file with a ProxyFactoryBean defines. */
    static class ProxyDefinition implements ImportBeanDefinitionRegistrar {

        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            registry.registerBeanDefinition(
                    "prices", BeanDefinitionBuilder.genericBeanDefinition(Prices.class).getBeanDefinition());
            registry.registerBeanDefinition(
                    "client",
                    BeanDefinitionBuilder.genericBeanDefinition(ProxyFactoryBean.class)
                            .addPropertyReference("target", "prices")
                            .getBeanDefinition());
        }
    }

    static class Prices extends Recorded {}

    @Import(ClientDefinition.class)
    public static class FactoryWhoseTypeIsAProperty {}

    static class ClientDefinition implements ImportBeanDefinitionRegistrar {

        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            registry.registerBeanDefinition(
                    "client",
                    BeanDefinitionBuilder.genericBeanDefinition(ClientFactory.class)
                            .addPropertyValue("type", Supplier.class)
                            .getBeanDefinition());
        }
    }

    static class ClientFactory<T> extends Recorded implements FactoryBean<T> {

        private Class<T> type;

        public void setType(Class<T> type) {
            this.type = type;
        }

        @Override
        public T getObject() {
            return type.cast((Supplier<String>) () -> "client");
        }

        @Override
        public Class<T> getObjectType() {
            return type;
        }
    }

    interface Reports {

        void send();
    }

    abstract static class InjectsItself extends Recorded implements Reports {

        @Autowired
        Reports self;

        @Override
        @DistributedLock("report")
        public void send() {
            Journal.TICKS.release();
        }
    }

    public static class PrivateTimer extends InjectsItself {

        @Scheduled(fixedDelay = 60_000)
        private void tick() {
            self.send();
        }
    }

    public static class FinalTimer extends InjectsItself {

        @Scheduled(fixedDelay = 60_000)
        public final void tick() {
            self.send();
        }
    }

    public static class TimerOutsideAJdkProxy extends InjectsItself {

        @Scheduled(fixedDelay = 60_000)
        public void tick() {
            self.send();
        }
    }

    @Import(Partner.class)
    public static class LockedTimerInACycle extends Recorded {

        @Autowired
        Partner partner;

        @Scheduled(fixedDelay = 60_000)
        @DistributedLock(name = "report", waitTime = "5s")
        public void tick() {
            Journal.TICKS.release();
        }
    }

    static class Partner {

        @Autowired
        LockedTimerInACycle other;
    }

    public static class NameThatEndsLikeANumber extends Recorded {

        @DistributedLock("timetable:class-7e")
        public void plan() {}
    }
}
