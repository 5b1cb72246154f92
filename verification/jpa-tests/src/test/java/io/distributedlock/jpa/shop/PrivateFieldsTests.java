package io.distributedlock.jpa.shop;

import static java.lang.constant.ConstantDescs.CD_Object;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.jpa.shop.Model.Item;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeHint;
import org.springframework.beans.BeanUtils;
import org.springframework.core.OverridingClassLoader;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The private fields of Hibernate that show the running query. */
@Tag("integrations")
class PrivateFieldsTests {

    @Test
    void hibernateHasEachFieldThatANativeImageMayRead() {
        RuntimeHints hints = new RuntimeHints();
        Class<?> registrar = ClassUtils.resolveClassName("io.distributedlock.autoconfigure.LockRuntimeHints", null);
        BeanUtils.instantiateClass(registrar, RuntimeHintsRegistrar.class)
                .registerHints(hints, getClass().getClassLoader());

        List<TypeHint> withFields = hints.reflection()
                .typeHints()
                .filter(type -> type.getType().getName().startsWith("org.hibernate."))
                .filter(type -> type.fields().findAny().isPresent())
                .toList();
        assertThat(withFields).hasSize(5).allSatisfy(type -> {
            Class<?> owner = ClassUtils.resolveClassName(type.getType().getName(), null);
            assertThat(type.fields()).allMatch(field -> ReflectionUtils.findField(owner, field.getName()) != null);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "org.hibernate.sql.results.spi.LoadContexts, jdbcValuesSourceProcessingStateStack",
        "org.hibernate.query.sqm.internal.SqmJdbcExecutionContextAdapter, sqmExecutionContext"
    })
    void withoutAFieldOnlyFetchedCollectionsStayStale(String type, String field) throws Exception {
        ClassLoader changed = new WithFieldOfOtherType(type, field);
        ClassLoader before = ClassUtils.overrideThreadContextClassLoader(changed);
        try {
            Callable<?> sale = (Callable<?>) BeanUtils.instantiateClass(changed.loadClass(Sale.class.getName()));
            assertThat(sale.call()).isEqualTo("stock 999, 2 tags, 2 reviews");
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** Runs in the class loader with the changed Hibernate, whose Tomcat cannot start beside another. */
    static final class Sale implements Callable<String> {

        @Override
        public String call() {
            try (Shop shop = Shop.onH2(List.of(), "spring.main.web-application-type=none")) {
                shop.reset(1);
                ShopFixture app = new ShopFixture(shop) {};
                StringBuilder seen = new StringBuilder();
                app.stock.inTransaction(() -> {
                    Item item = app.entities
                            .createQuery("from Item i join fetch i.reviews", Item.class)
                            .getSingleResult();
                    assertThat(item.tags).hasSize(1);
                    app.other(
                            Shop.SALE,
                            "insert into tag (item_id, tag) values (1, 'sold')",
                            "insert into review (id, body, item_id) values (-3, 'r3', 1)");
                    app.inCode(
                            "item:1",
                            () -> seen.append("stock %s, %s tags, %s reviews"
                                    .formatted(item.stock, item.tags.size(), item.reviews.size())));
                });
                return seen.toString();
            }
        }
    }

    /** Loads all classes anew, and declares one field as {@code Object}. */
    private static final class WithFieldOfOtherType extends OverridingClassLoader {

        private final String type;
        private final String field;

        WithFieldOfOtherType(String type, String field) {
            super(PrivateFieldsTests.class.getClassLoader());
            this.type = type;
            this.field = field;
        }

        @Override
        protected boolean isEligibleForOverriding(String name) {
            return ClassLoader.getPlatformClassLoader()
                            .getResource(ClassUtils.convertClassNameToResourcePath(name) + ".class")
                    == null;
        }

        @Override
        protected byte[] transformIfNecessary(String name, byte[] bytes) {
            if (!name.equals(type)) {
                return bytes;
            }
            ClassTransform declaration = (out, element) -> {
                if (element instanceof FieldModel declared
                        && declared.fieldName().equalsString(field)) {
                    out.withField(field, CD_Object, declared.flags().flagsMask());
                } else {
                    out.with(element);
                }
            };
            ClassTransform uses = ClassTransform.transformingMethodBodies((out, element) -> {
                if (element instanceof FieldInstruction use && use.name().equalsString(field)) {
                    out.fieldAccess(use.opcode(), use.owner().asSymbol(), field, CD_Object);
                    if (use.opcode() == Opcode.GETFIELD) {
                        out.checkcast(use.typeSymbol());
                    }
                } else {
                    out.with(element);
                }
            });
            return ClassFile.of().transformClass(ClassFile.of().parse(bytes), declaration.andThen(uses));
        }
    }
}
