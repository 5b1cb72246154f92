package io.distributedlock.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.autoconfigure.FencingWebMvcAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.recipes.RepeatedSubmitTests.NoRepeat;
import io.distributedlock.testkit.VirtualTime;
import jakarta.servlet.Filter;
import java.security.Principal;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpHeaders;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configuration.EnableWebSecurity;
import org.springframework.security.core.annotation.AuthenticationPrincipal;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.oauth2.jwt.JwtClaimsSet;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtEncoderParameters;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.security.oauth2.jwt.NimbusJwtEncoder;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;

/** The recipe for repeated submits, behind Spring Security's filters. */
@Tag("integrations")
class SignedInSubmitTests {

    private static final SecretKey KEY = new SecretKeySpec(new byte[32], "HmacSHA256");

    record Cart(String item) {}

    /** Signs in as "name@id". Each request finds another balance. */
    public static class Customer extends User {
        public final String id;
        public final int balance;

        Customer(String login, int balance) {
            super(login.split("@", -1)[0], "{noop}secret", List.of());
            this.id = login;
            this.balance = balance;
        }
    }

    public static class Users {
        public String current() {
            return SecurityContextHolder.getContext().getAuthentication().getName();
        }
    }

    @RestController
    static class Orders {
        @ModelAttribute("user")
        public Customer user(@AuthenticationPrincipal Customer user) {
            return user;
        }

        @NoRepeat
        @PostMapping("/principal")
        public void withPrincipal(@RequestBody Cart cart, Principal user) {}

        @NoRepeat
        @PostMapping("/annotated")
        public void withUser(@RequestBody Cart cart, @AuthenticationPrincipal Object user) {}

        @PostMapping("/digest")
        @DistributedLock(name = "order:#{digest(#root.args)}", waitTime = "0", minHoldTime = "5s")
        public void withoutName(@RequestBody Cart cart, Principal user) {}

        @PostMapping("/listed")
        @DistributedLock(name = "order:#{digest({#user.id, #cart})}", waitTime = "0", minHoldTime = "5s")
        public void order(@ModelAttribute(name = "user", binding = false) Customer user, @RequestBody Cart cart) {}
    }

    @EnableWebMvc
    @EnableWebSecurity
    static class Logins {
        @Bean
        UserDetailsService customers() {
            AtomicInteger balance = new AtomicInteger();
            return login -> login.contains("@")
                    ? new Customer(login, balance.decrementAndGet())
                    : new User(login, "{noop}secret", List.of());
        }

        @Bean
        JwtDecoder decoder() {
            return NimbusJwtDecoder.withSecretKey(KEY).build();
        }

        @Bean
        SecurityFilterChain rules(HttpSecurity http) {
            return http.csrf(csrf -> csrf.disable())
                    .authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                    .httpBasic(Customizer.withDefaults())
                    .oauth2ResourceServer(server -> server.jwt(Customizer.withDefaults()))
                    .build();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Bearer, /principal, ann, bob",
        "Bearer, /annotated, ann, bob",
        "Bearer, /principal, ann@north, ann@south",
        "Bearer, /annotated, ann@north, ann@south",
        "Bearer, /digest, nameless@shop@1, nameless@shop@2",
        "Basic, /principal, ann, bob",
        "Basic, /annotated, ann, bob",
        "Basic, /principal, ann@1, ann@2",
        "Basic, /annotated, ann@1, ann@2",
        "Basic, /listed, ann@1, ann@2"
    })
    void onlyTheDoubleClickIsRefused(String scheme, String path, String user, String otherUser) {
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        AopAutoConfiguration.class, LockAutoConfiguration.class, FencingWebMvcAutoConfiguration.class))
                .withUserConfiguration(Orders.class, Logins.class)
                .withBean("users", Users.class)
                .withBean(FrozenStore.class, () -> new FrozenStore(new VirtualTime()))
                .run(context -> {
                    MockMvc web = MockMvcBuilders.webAppContextSetup(context)
                            .addFilters(context.getBean("springSecurityFilterChain", Filter.class))
                            .build();
                    String login = authorization(scheme, user);

                    assertThat(List.of(
                                    post(web, path, login, "tea"),
                                    post(web, path, login, "tea"),
                                    post(web, path, login, "milk"),
                                    post(web, path, authorization(scheme, otherUser), "tea")))
                            .containsExactly(200, 409, 200, 200);
                });
    }

    private static String authorization(String scheme, String user) {
        if (scheme.equals("Basic")) {
            return "Basic " + HttpHeaders.encodeBasicAuth(user, "secret", UTF_8);
        }
        String[] parts = (user + "@shop").split("@", -1);
        JwtClaimsSet.Builder token = JwtClaimsSet.builder().issuer("urn:" + parts[1]);
        JwtEncoderParameters claims = JwtEncoderParameters.from(
                (user.startsWith("nameless") ? token.claim("user_name", user) : token.subject(parts[0])).build());
        return "Bearer "
                + NimbusJwtEncoder.withSecretKey(KEY).build().encode(claims).getTokenValue();
    }

    private static int post(MockMvc web, String path, String login, String item) throws Exception {
        return web.perform(MockMvcRequestBuilders.post(path)
                        .header("Authorization", login)
                        .contentType("application/json")
                        .content("{\"item\": \"%s\"}".formatted(item)))
                .andReturn()
                .getResponse()
                .getStatus();
    }
}
