package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.reflection;

import com.zaxxer.hikari.HikariDataSource;
import io.distributedlock.annotation.DistributedLock;
import java.lang.reflect.Method;
import java.security.Principal;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GenerationContext;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeReference;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.javapoet.ClassName;
import org.springframework.util.ClassUtils;
import org.springframework.web.multipart.MultipartFile;
import tools.jackson.databind.JsonNode;

/** The reflection hints that a native image needs. {@code .ci/native} checks them in a real image. */
class NativeHintsTests {

    sealed interface Payment {}

    record Card(String number) implements Payment {}

    record Note(String text) {}

    @SuppressWarnings("ArrayRecordComponent") // the hints must cover the elements of an array
    record Line(Payment[] payments) {}

    record Invoice(UUID customer, LocalDate day) {}

    /** Its constant is an anonymous subclass, which no hint can name. */
    enum Speed {
        EXPRESS {
            @SuppressWarnings("unused")
            final int days = 1;
        }
    }

    /** Has no getters, and a type that expands forever. */
    @SuppressWarnings("unused")
    static class Entity<T extends Comparable<T>> {
        private Note note;
        private Tree<T> tree;
    }

    record Tree<T>(Tree<List<T>> children) {}

    @SuppressWarnings("unused")
    static class Order extends Entity<String> {
        private Map<String, List<? extends Line>> lines;
        private Speed speed;
    }

    abstract static class Repository<T> {

        @DistributedLock("item:#{#item.day.year}")
        public void save(T item) {}
    }

    static class Shop extends Repository<Invoice> {

        @DistributedLock("order:#{digest(#order)}")
        public void place(Order order) {}
    }

    private static RuntimeHints hintsOfTheShop() {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerBeanDefinition("shop", new RootBeanDefinition(Shop.class));
        GenerationContext generated = new DefaultGenerationContext(
                new NameGenerator(ClassName.get(Shop.class)), new InMemoryGeneratedFiles());
        Objects.requireNonNull(new LockedBeanAotProcessor().processAheadOfTime(RegisteredBean.of(beans, "shop")))
                .applyTo(generated, null);
        return generated.getRuntimeHints();
    }

    private static RuntimeHints hintsOfTheLibrary() {
        RuntimeHints hints = new RuntimeHints();
        new LockRuntimeHints().registerHints(hints, NativeHintsTests.class.getClassLoader());
        return hints;
    }

    private static void assertCallable(RuntimeHints hints, Class<?> type, String... methods) {
        for (String name : methods) {
            assertThat(reflection().onMethodInvocation(ClassUtils.getMethod(type, name, new Class<?>[0])))
                    .as("%s.%s", type, name)
                    .accepts(hints);
        }
    }

    @Test
    void digestCanReadAllFieldsThatAnArgumentDeclares() {
        RuntimeHints hints = hintsOfTheShop();

        Map.of(Card.class, "number", Note.class, "text", Entity.class, "note", Line.class, "payments")
                .forEach((type, field) -> {
                    assertThat(reflection().onFieldAccess(type, field))
                            .as(field)
                            .accepts(hints);
                    assertThat(reflection()
                                    .onType(type)
                                    .withMemberCategory(MemberCategory.INVOKE_DECLARED_CONSTRUCTORS))
                            .accepts(hints);
                });
    }

    @Test
    void expressionsCanCallNestedValuesOfAGenericArgument() {
        RuntimeHints hints = hintsOfTheShop();

        assertCallable(hints, Invoice.class, "day");
        assertCallable(hints, LocalDate.class, "getYear");
        assertCallable(hints, UUID.class, "toString");
    }

    @Test
    void expressionsCanReadTheRoot() {
        assertCallable(hintsOfTheLibrary(), Method.class, "getName", "toString");
        assertCallable(hintsOfTheLibrary(), Class.class, "getName", "getSimpleName");
    }

    @Test
    void digestCanReadTheArgumentsOfControllers() {
        RuntimeHints hints = hintsOfTheLibrary();

        assertCallable(hints, Principal.class, "getName");
        assertCallable(hints, MultipartFile.class, "getOriginalFilename", "getInputStream");
        assertCallable(hints, JsonNode.class, "isObject", "properties");
    }

    @Test
    void locksCanReadThePool() {
        assertThat(reflection().onType(HikariDataSource.class).withMemberCategory(MemberCategory.INVOKE_PUBLIC_METHODS))
                .accepts(hintsOfTheLibrary());
    }

    @Test
    void endpointStartsWithoutJmx() {
        TypeReference filter =
                TypeReference.of("org.springframework.boot.actuate.endpoint.jmx.annotation.JmxEndpointFilter");

        assertThat(reflection().onType(filter).withMemberCategory(MemberCategory.INVOKE_DECLARED_CONSTRUCTORS))
                .accepts(hintsOfTheLibrary());
    }
}
