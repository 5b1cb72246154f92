package smoke;

import java.io.Writer;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Properties;
import java.util.Set;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyConfig;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;

/**
 * A process that starts an application and writes its beans to a properties file. "bean NAME" is the class of a bean.
 * "type NAME" is the bean that is injected for a public type of Spring or the JDK, or the candidates if there are
 * several.
 */
final class Snapshot {

    static final String BEAN = "bean ";
    static final String TYPE = "type ";
    static final String AMBIGUOUS = "ambiguous: ";

    private Snapshot() {}

    /** @param args the output file, the application's class, and its arguments */
    public static void main(String[] args) throws Exception {
        Properties snapshot = new Properties();
        try (ConfigurableApplicationContext context =
                SpringApplication.run(Class.forName(args[1]), Arrays.copyOfRange(args, 2, args.length))) {
            ConfigurableListableBeanFactory beans = context.getBeanFactory();
            Set<Class<?>> types = new HashSet<>();
            for (String name : beans.getBeanNamesForType(Object.class, false, true)) {
                Object bean = beans.getBean(name);
                snapshot.put(BEAN + name, describe(bean));
                addWithSupertypes(bean.getClass(), types);
            }
            for (Class<?> type : types) {
                if (Modifier.isPublic(type.getModifiers())
                        && type.getName().matches("(org\\.springframework|java|javax|jakarta)\\..*")
                        && !type.getName().contains("$$")) {
                    String injected = injected(type, beans);
                    if (!injected.isEmpty()) {
                        snapshot.put(TYPE + type.getName(), injected);
                    }
                }
            }
        }
        try (Writer file = Files.newBufferedWriter(Path.of(args[0]))) {
            snapshot.store(file, null);
        }
    }

    /** Returns the class without its generated suffix, followed by how it is proxied. */
    private static String describe(Object bean) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        return (Proxy.isProxyClass(type) ? type.getInterfaces()[0] : type).getName().replaceAll("\\$\\$.*", "")
                + (AopUtils.isJdkDynamicProxy(bean) ? " behind an interface proxy" : "")
                + (AopUtils.isCglibProxy(bean) ? " behind a class proxy" : "")
                + (bean instanceof ProxyConfig creator && creator.isProxyTargetClass() ? " creating class proxies" : "");
    }

    private static void addWithSupertypes(Class<?> type, Set<Class<?>> types) {
        if (type != null && types.add(type)) {
            addWithSupertypes(type.getSuperclass(), types);
            for (Class<?> implemented : type.getInterfaces()) {
                addWithSupertypes(implemented, types);
            }
        }
    }

    /** Asks Spring, so that primary, fallback and non-default candidates count as they do in an application. */
    private static String injected(Class<?> type, ConfigurableListableBeanFactory beans) throws NoSuchMethodException {
        MethodParameter anyParameter = new MethodParameter(Object.class.getMethod("equals", Object.class), 0);
        DependencyDescriptor injectionPoint = new DependencyDescriptor(anyParameter, false) {
            @Override
            public Class<?> getDependencyType() {
                return type;
            }

            @Override
            public ResolvableType getResolvableType() {
                return ResolvableType.forClass(type);
            }
        };
        Set<String> names = new HashSet<>();
        try {
            beans.resolveDependency(injectionPoint, null, names, null);
        } catch (NoUniqueBeanDefinitionException e) {
            return AMBIGUOUS + (e.getBeanNamesFound() == null ? "" : String.join(" ", e.getBeanNamesFound()));
        }
        // Objects such as the context itself are injected without being beans.
        names.removeIf(name -> !beans.containsBean(name));
        return String.join(" ", names);
    }
}
