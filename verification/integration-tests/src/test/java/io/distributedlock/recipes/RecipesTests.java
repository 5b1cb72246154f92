package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.recipes.guide.Recipes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/** The methods in docs/recipes.md do what the page says. */
@Tag("integrations")
class RecipesTests {

    private interface Try {
        void with(ApplicationContext context, LockManager locks) throws Exception;
    }

    private static void application(Try test, Class<?>... beans) {
        Locking.application(beans).run(context -> test.with(context, context.getBean(LockManager.class)));
    }

    @Test
    void secondClickIsRefusedWhileTheFirstOneRuns() {
        application(
                (context, locks) -> {
                    Recipes.Checkouts checkouts = context.getBean(Recipes.Checkouts.class);
                    try (Lease first = Locking.anotherHolderOf("checkout:7", locks)) {
                        assertThat(first.isHeld()).isTrue();
                        assertThatExceptionOfType(LockNotAcquiredException.class)
                                .isThrownBy(() -> checkouts.pay("7"));
                        assertThat(checkouts.pay("8").cart()).isEqualTo("8");
                    }
                    assertThat(checkouts.pay("7").cart()).isEqualTo("7");
                },
                Recipes.Checkouts.class);
    }

    @Test
    void takenLockSkipsThePreview() {
        application(
                (context, locks) -> {
                    Recipes.Previews previews = context.getBean(Recipes.Previews.class);
                    try (Lease first = Locking.anotherHolderOf("preview:a", locks)) {
                        assertThat(first.isHeld()).isTrue();
                        previews.render("a");
                        previews.render("b");
                    }
                    assertThat(previews.rendered()).containsExactly("b");
                },
                Recipes.Previews.class);
    }

    @Test
    void takenLockReturnsTheCachedPrice() {
        application(
                (context, locks) -> {
                    Recipes.Prices prices = context.getBean(Recipes.Prices.class);
                    assertThat(prices.price("tea")).isEqualTo(1);
                    try (Lease other = Locking.anotherHolderOf("price:tea", locks)) {
                        assertThat(other.isHeld()).isTrue();
                        assertThat(prices.price("tea")).isEqualTo(1);
                    }
                    assertThat(prices.price("tea")).isEqualTo(2);
                },
                Recipes.Prices.class);
    }

    @Test
    void eachUserGetsOneDigestPerHour() {
        application(
                (context, _) -> {
                    Recipes.Digests digests = context.getBean(Recipes.Digests.class);
                    for (String user : List.of("ann", "ann", "bob", "ann")) {
                        digests.send(user);
                    }
                    assertThat(digests.sent()).containsExactly("ann", "bob");
                },
                Recipes.Digests.class);
    }

    static class NamedTenants {

        @Bean
        Recipes.Tenants tenants() {
            return new Recipes.Tenants();
        }
    }

    @Test
    void tenantsDoNotWaitForEachOther() {
        application(
                (context, locks) -> {
                    Recipes.TenantImports imports = context.getBean(Recipes.TenantImports.class);
                    try (Lease red = Locking.anotherHolderOf("import:red", locks)) {
                        assertThatExceptionOfType(LockNotAcquiredException.class)
                                .isThrownBy(imports::load)
                                .matches(taken -> red.name().equals(taken.lockName()));
                        context.getBean(Recipes.Tenants.class).enter("blue");
                        assertThat(imports.load()).isEqualTo("loaded");
                    }
                },
                NamedTenants.class,
                Recipes.TenantImports.class);
    }

    @Test
    void backgroundTaskWaitsForTheHolder() {
        application(
                (context, locks) -> {
                    Recipes.Messages messages = context.getBean(Recipes.Messages.class);
                    Lease before = Locking.anotherHolderOf("order:7", locks);
                    CompletableFuture<Void> next = CompletableFuture.runAsync(() -> messages.archive("7"));
                    await().until(() -> locks.waiting().containsKey("order:7"));
                    assertThat(messages.orders()).isEmpty();
                    before.close();
                    next.join();
                    assertThat(messages.orders()).containsExactly("7");
                },
                Recipes.Messages.class);
    }

    @Test
    void tenCallsAskThePartnerAtATime() {
        application(
                (context, locks) -> {
                    Recipes.Partner partner = context.getBean(Recipes.Partner.class);
                    List<Lease> others = new ArrayList<>(IntStream.range(0, 10)
                            .mapToObj(_ -> locks.acquireAsync(
                                            LockRequest.of("partner").permits(10))
                                    .join())
                            .toList());
                    assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> partner.ask("a"));
                    others.remove(0).close();
                    assertThat(partner.ask("b")).isEqualTo("answer to b");
                    others.forEach(Lease::close);
                },
                Recipes.Partner.class);
    }

    @Test
    void jobWhoseLockIsTakenAwayIsInterrupted() {
        Locking.application(Recipes.Imports.class).run(context -> {
            Recipes.Imports imports = context.getBean(Recipes.Imports.class);
            CompletableFuture<Void> job = CompletableFuture.runAsync(() -> {
                try {
                    imports.load();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
            imports.awaitBegin();

            context.getBean(LockEngine.class).forceRelease("import");

            await().untilAsserted(() -> assertThat(job)
                    .isCompletedExceptionally()
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withRootCauseInstanceOf(LockException.class));
        });
    }
}
