package smoke;

import static org.springframework.aot.hint.MemberCategory.INVOKE_PUBLIC_METHODS;

import java.util.ArrayList;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.oauth2.jwt.Jwt;
import smoke.Names.Gift;
import smoke.Names.Tenants;

/** Registers what the manual's section on native images asks for. */
@SpringBootApplication
public class NativeShop {

    @Configuration
    @RegisterReflection(
            classes = {Tenants.class, ArrayList.class},
            memberCategories = INVOKE_PUBLIC_METHODS)
    static class CalledMethods {}

    @Configuration
    @RegisterReflectionForBinding({Gift.class, Jwt.class})
    static class DigestedClasses {}

    public static void main(String[] arguments) {
        SpringApplication.run(NativeShop.class, arguments);
    }
}
