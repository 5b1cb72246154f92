package io.distributedlock.internal.name;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.lang.invoke.MethodHandles;
import java.security.Principal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.core.NativeDetector;
import org.springframework.core.test.tools.CompileWithForkedClassLoader;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.AuthenticatedPrincipal;
import org.springframework.validation.SimpleErrors;

/** In a native image, an unregistered class shows no members. A generated class without any stands in for it. */
@Isolated("sets the system property of a native image")
class UnregisteredClassTests {

    private static final String IMAGE = "org.graalvm.nativeimage.imagecode";

    record Customer(String name) {}

    record Sender(String getName) implements Principal {}

    static class Account {}

    record Member(String getName, Object tenant) implements AuthenticatedPrincipal {}

    private static Object unregistered(String name, Class<?> parent) throws IllegalAccessException {
        ClassWriter type = new ClassWriter(0);
        String path = Type.getInternalName(UnregisteredClassTests.class) + name;
        type.visit(Opcodes.V17, 0, path, null, Type.getInternalName(parent), null);
        return new SpringObjenesis().newInstance(MethodHandles.lookup().defineClass(type.toByteArray()));
    }

    private static String digest(Object value) {
        return Digest.of(value, _ -> ArgumentRole.SUPPLIED);
    }

    @Test
    @CompileWithForkedClassLoader // Spring reads the property once
    void nameThrowsInsteadOfDroppingContent() throws IllegalAccessException {
        System.setProperty(IMAGE, "runtime");
        try {
            assertThat(NativeDetector.inNativeImage()).isTrue();
        } finally {
            System.clearProperty(IMAGE);
        }
        Object hidden = unregistered("Vip", Account.class);
        String advice = "@RegisterReflectionForBinding(UnregisteredClassTestsVip.class)";

        assertThat(digest(List.of(new Customer("Ann"), new Sender("Ann")))).hasSize(32);
        assertThat(digest(new SimpleErrors("order"))).isNotEqualTo(digest(new SimpleErrors("cart")));
        assertThatIllegalStateException().isThrownBy(() -> KeyParts.one(hidden)).withMessageContaining(advice);
        assertThat(List.of(
                        hidden,
                        List.of(new Customer("Ann"), hidden),
                        new Member("Ann", hidden),
                        UsernamePasswordAuthenticationToken.authenticated(hidden, null, List.of())))
                .allSatisfy(value -> assertThatIllegalStateException()
                        .isThrownBy(() -> digest(value))
                        .withMessageContaining(advice));
    }
}
