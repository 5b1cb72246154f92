package io.distributedlock.internal.name;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import jakarta.servlet.http.HttpServletRequest;
import java.io.InputStream;
import java.security.Principal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.hibernate.collection.spi.PersistentBag;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockMultipartFile;
import org.springframework.mock.web.MockMultipartHttpServletRequest;
import org.springframework.security.authentication.AbstractAuthenticationToken;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.GrantedAuthority;
import org.springframework.security.core.annotation.AuthenticationPrincipal;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.authority.FactorGrantedAuthority;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.web.authentication.WebAuthenticationDetails;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.multipart.MultipartHttpServletRequest;

/** The locks of controller methods whose arguments are users or requests. */
@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.GLOBAL)
class DigestedUserTests {

    private static final String ARGUMENTS = "#{digest(#root.args)}";

    /** An entity that is its own {@code UserDetails}. */
    @SuppressWarnings("serial")
    static class Account implements UserDetails {

        final String username;
        Object tenant;
        Object other;

        Account(String username, Object tenant, Object other) {
            this.username = username;
            this.tenant = tenant;
            this.other = other;
        }

        @Override
        public String getUsername() {
            return username;
        }

        @Override
        public String getPassword() {
            return null;
        }

        @Override
        public Collection<GrantedAuthority> getAuthorities() {
            return List.of();
        }
    }

    /** What a token filter creates for each request. */
    static class Login {

        final long id;
        final Instant at;

        Login(long id, long second) {
            this.id = id;
            this.at = Instant.ofEpochSecond(second);
        }
    }

    record Member(String name, String email) implements Principal {

        @Override
        public String getName() {
            return name;
        }
    }

    record Printed(long id) {}

    record Address(String city, Account owner) {}

    /** Each method returns its lock. The request makes all of them need the second pass. */
    static class Api {

        @Autowired
        LockManager locks;

        private String lock() {
            return locks.currentAll().get(0).name();
        }

        @DistributedLock(ARGUMENTS)
        public String save(@RequestBody Object body, HttpServletRequest request) {
            return lock();
        }

        @DistributedLock(ARGUMENTS)
        public String pay(Object user, HttpServletRequest request) {
            return lock();
        }

        @DistributedLock(ARGUMENTS)
        public String order(@AuthenticationPrincipal Object user, HttpServletRequest request) {
            return lock();
        }

        @DistributedLock(ARGUMENTS)
        public String upload(MultipartHttpServletRequest request) {
            return lock();
        }
    }

    private final MockHttpServletRequest request = new MockHttpServletRequest();

    private static void with(Consumer<Api> test) {
        Locking.application(Api.class).run(context -> test.accept(context.getBean(Api.class)));
    }

    private static Principal signedIn(Object principal) {
        return UsernamePasswordAuthenticationToken.authenticated(principal, null, List.of());
    }

    @Test
    void bodyThatIsAUserCountsWithAllItsFields() {
        with(api -> {
            List<Object> bodies = List.of(
                    new Account("bob", "acme", "bob@exmaple.org"),
                    new Account("bob", "acme", "bob@example.org"),
                    new Account("bob", "acme", LocalDate.of(1990, 1, 1)),
                    new Account("bob", "acme", LocalDate.of(1990, 1, 2)),
                    List.of(new Member("bob", "a")),
                    List.of(new Member("bob", "b")));

            assertThat(bodies.stream().map(body -> api.save(body, request))).doesNotHaveDuplicates();
            assertThat(api.save(new Account("bob", "acme", "bob@exmaple.org"), request))
                    .isEqualTo(api.save(bodies.get(0), request));
        });
    }

    @Test
    void usersOfTwoTenantsDiffer() {
        Account acme = new Account("admin", "acme", null);
        Account globex = new Account("admin", "globex", null);

        with(api -> {
            assertThat(api.pay(acme, request)).isNotEqualTo(api.pay(globex, request));
            assertThat(api.order(acme, request)).isNotEqualTo(api.order(globex, request));
            assertThat(api.pay(signedIn(acme), request)).isNotEqualTo(api.pay(signedIn(globex), request));
        });
    }

    @Test
    void principalThatIsCreatedForEachRequestKeepsItsLock() {
        with(api -> {
            assertThat(api.pay(signedIn(new Login(7, 1)), request))
                    .isEqualTo(api.pay(signedIn(new Login(7, 2)), request))
                    .isNotEqualTo(api.pay(signedIn(new Login(8, 1)), request));
            assertThat(api.order(new Account("ann", "acme", Instant.EPOCH), request))
                    .isEqualTo(api.order(new Account("ann", "acme", Instant.MAX), request))
                    .isEqualTo(api.order(new Account("ann", "acme", 1_800_000_000_000L), request));
        });
    }

    @Test
    void signedInUserKeepsItsLockWhenTheFirstRequestHasChangedIt() {
        Account before = new Account("ann", "acme", 100);
        Account after = new Account("ann", "acme", 90);

        with(api -> {
            assertThat(api.order(before, request)).isEqualTo(api.order(after, request));
            assertThat(api.pay(signedIn(before), request)).isEqualTo(api.pay(signedIn(after), request));
            assertThat(api.order(new Account("ann", null, 100), request)).isEqualTo(api.pay("ann", request));
        });
    }

    @Test
    void principalsWhoseIdsLookLikeTimestampsDiffer() {
        with(api -> assertThat(api.pay(signedIn(new Wrapper(1_700_000_000_001L)), request))
                .isNotEqualTo(api.pay(signedIn(new Wrapper(1_700_000_000_002L)), request)));
    }

    static class Detached {

        @Override
        public String toString() {
            throw new IllegalStateException("no session");
        }
    }

    @Test
    void authenticationWithItsOwnNameNeedsNoTextOfItsPrincipal() {
        @SuppressWarnings("serial")
        Principal token = new UsernamePasswordAuthenticationToken(new Detached(), null) {
            @Override
            public String getName() {
                return "ann";
            }
        };

        with(api -> assertThat(api.pay(token, request)).isEqualTo(api.pay("ann", request)));
    }

    record Role(String name, List<Account> members) {}

    @Test
    void usersAndRolesThatReferToEachOtherAreNotFollowedAlongEveryPath() {
        AtomicInteger visits = new AtomicInteger();
        List<Account> members = new ArrayList<>();
        List<Role> roles = List.of(new Role("a", members), new Role("b", new ArrayList<>()));
        for (int i = 0; i < 8; i++) {
            members.add(new Account("user " + i, "acme", new ArrayList<>(roles)) {
                private static final long serialVersionUID = 1L;

                @Override
                public String getUsername() {
                    visits.incrementAndGet();
                    return super.getUsername();
                }
            });
        }
        roles.get(1).members().addAll(members);

        with(api -> api.save(new Account("ann", "acme", roles), request));

        assertThat(visits).hasValueLessThanOrEqualTo(members.size());
    }

    @Test
    void userWhoseNameIsEnoughHasTheTextOfThatName() {
        UserDetails ann = User.withUsername("ann").password("secret").build();
        Account onlyAName = new Account("ann", null, null);

        with(api -> {
            assertThat(List.of(
                            ann,
                            signedIn(ann),
                            signedIn("ann"),
                            new Member("ann", "a"),
                            onlyAName,
                            signedIn(onlyAName)))
                    .allSatisfy(user -> assertThat(api.pay(user, request)).isEqualTo(api.pay("ann", request)));
            assertThat(api.pay(signedIn(new Printed(7)), request)).isEqualTo(api.pay("Printed[id=7]", request));
        });
    }

    /**
     * The texts are the first halves of the SHA-256 of {@code l(p3:anno(6:tenant4:acme8:username3:ann)-)} and
     * {@code l(p3:anno(6:tenant4:acme)-)}.
     */
    @Test
    void textOfAnApplicationsUserNeverChanges() {
        Account ann = new Account("ann", "acme", null);

        with(api -> {
            assertThat(api.save(ann, request)).isEqualTo("d4884b77b28e1e384d4bb128cf494766");
            assertThat(api.pay(ann, request)).isEqualTo("caea34f518a85bf01eb33d39c765cf13");
        });
    }

    @Test
    void lazyCollectionsAndReferencesBackToTheUserAreSkipped() {
        Account entity = new Account("ann", "acme", null);

        with(api -> {
            String lock = api.save(entity, request);
            entity.other = new PersistentBag<>(); // reading it would throw
            assertThat(api.save(entity, request)).isEqualTo(lock);

            entity.other = new ArrayList<>(List.of(new Address("Bonn", entity)));
            String inBonn = api.save(entity, request);
            entity.other = new ArrayList<>(List.of(new Address("Rome", entity)));
            assertThat(api.save(entity, request)).isNotEqualTo(inBonn);
        });
    }

    @Test
    void fieldOfAUserThatCannotBeDigestedIsReportedOnce(CapturedOutput log) {
        with(api -> {
            api.save(new Account("ann", "acme", InputStream.nullInputStream()), request);
            api.save(new Account("bob", "acme", InputStream.nullInputStream()), request);
        });

        assertThat(log).containsOnlyOnce("digest() ignores " + Account.class.getName() + ".other");
    }

    @Test
    void multipartRequestCountsOnlyWhereItIsDeclared(CapturedOutput log) {
        with(api -> {
            assertThat(List.of(upload(1, "a"), upload(2, "a"), upload(1, "b")).stream()
                            .map(api::upload))
                    .doesNotHaveDuplicates()
                    .contains(api.upload(upload(1, "a")));
            assertThat(api.pay("ann", upload(1, "a"))).isEqualTo(api.pay("ann", request));
        });

        assertThat(log).doesNotContain("has no other input");
    }

    private static MockMultipartHttpServletRequest upload(int content, String title) {
        MockMultipartHttpServletRequest upload = new MockMultipartHttpServletRequest();
        upload.addFile(new MockMultipartFile("file", "scan.txt", null, new byte[] {(byte) content}));
        upload.addParameter("title", title);
        return upload;
    }

    static class Webhook {

        @DistributedLock(ARGUMENTS)
        public void receive(HttpServletRequest request, Principal user) {}
    }

    @Test
    void methodWhoseArgumentsAreAllSkippedStartsWithAWarning(CapturedOutput log) {
        Locking.application(Webhook.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log).containsOnlyOnce("Webhook.receive(HttpServletRequest, Principal) has no other input");
    }

    /** Has neither equals() nor getters, so it is no value. */
    static class Entity {

        final long id;

        Entity(long id) {
            this.id = id;
        }
    }

    static class Wrapper {

        final String role = "user";
        final Object entity;

        Wrapper(Object entity) {
            this.entity = entity;
        }
    }

    @Test
    void principalsThatDifferOnlyInWhatCannotBeDigestedStayApart() {
        with(api -> assertThat(api.pay(signedIn(new Wrapper(new Entity(1))), request))
                .isNotEqualTo(api.pay(signedIn(new Wrapper(new Entity(2))), request)));
    }

    @Test
    void lazyReferenceCountsByItsIdentifier() {
        with(api -> assertThat(api.order(new Account("admin", proxyOf(1), null), request))
                .isEqualTo(api.order(new Account("admin", proxyOf(1), null), request))
                .isNotEqualTo(api.order(new Account("admin", proxyOf(2), null), request)));
    }

    private static HibernateProxy proxyOf(long id) {
        LazyInitializer initializer = mock();
        when(initializer.getInternalIdentifier()).thenReturn(id);
        HibernateProxy proxy = mock();
        when(proxy.getHibernateLazyInitializer()).thenReturn(initializer);
        return proxy;
    }

    @SuppressWarnings("serial")
    static class Customer extends User {

        final Object other;

        Customer(String password, Object other) {
            super("ann", password, List.of());
            this.other = other;
        }
    }

    @Test
    void viewOfALazyCollectionDoesNotFailTheCall() {
        with(api -> assertThat(api.save(
                        new Account("ann", "acme", Collections.unmodifiableList(new PersistentBag<>())), request))
                .isEqualTo(api.save(new Account("ann", "acme", null), request)));
    }

    /** In reactive code, the thread has no security context that could tell who is signed in. */
    @Test
    void userThatIsNotDeclaredAsSubmittedMayBeTheSender() {
        with(api -> {
            assertThat(api.pay(new Customer("salt 1", 100), request))
                    .isEqualTo(api.pay(new Customer("salt 2", 90), request));
            assertThat(api.save(new Customer("old", null), request))
                    .isNotEqualTo(api.save(new Customer("new", null), request));
        });
    }

    record Tenant(long id, int credits) {}

    @Test
    void tenantCountsByItsIdWhetherItIsLoadedOrNot() {
        with(api -> assertThat(api.order(new Account("ann", new Tenant(1, 100), null), request))
                .isEqualTo(api.order(new Account("ann", new Tenant(1, 90), null), request))
                .isEqualTo(api.order(new Account("ann", proxyOf(1), null), request))
                .isNotEqualTo(api.order(new Account("ann", new Tenant(2, 100), null), request)));
    }

    @SuppressWarnings("serial")
    static class TenantLogin extends UsernamePasswordAuthenticationToken {
        final String tenantId;

        TenantLogin(Object user, String tenantId) {
            super(user, null, List.of(FactorGrantedAuthority.fromFactor("BEARER")));
            this.tenantId = tenantId;
        }
    }

    record Employee(long id, String getName) implements Principal {}

    @Test
    void namesakesDifferByTheTenantOfTheirLoginAndTheIdOfTheirPrincipal() {
        with(api -> assertThat(api.pay(new TenantLogin(new Employee(1, "ann"), "acme"), null))
                .isEqualTo(api.pay(new TenantLogin(new Employee(1, "ann"), "acme"), null))
                .isNotEqualTo(api.pay(new TenantLogin(new Employee(2, "ann"), "acme"), null))
                .isNotEqualTo(api.pay(new TenantLogin(new Employee(1, "ann"), "globex"), null)));
    }

    record Edit(Principal editor, Customer user) {}

    @Test
    void userWithEqualsInsideAnArgumentIsContent() {
        with(api -> assertThat(api.pay(new Edit(signedIn("admin"), new Customer("secret", "old mail")), null))
                .isNotEqualTo(api.pay(new Edit(signedIn("admin"), new Customer("secret", "new mail")), null)));
    }

    @Test
    void detailsCountIfTheyAreTheApplicationsOrTheUserIsAnonymous() {
        var ann = UsernamePasswordAuthenticationToken.authenticated("ann", null, List.of());
        var guest = new AnonymousAuthenticationToken("key", "guest", AuthorityUtils.createAuthorityList("GUEST"));
        List<Object> sessions =
                List.of(new WebAuthenticationDetails("127.0.0.1", "a"), new WebAuthenticationDetails("127.0.0.2", "b"));

        with(api -> {
            assertThat(locksOf(api, ann, sessions)).hasSize(1);
            assertThat(locksOf(api, ann, List.of("acme", "globex"))).hasSize(2);
            assertThat(locksOf(api, guest, sessions)).hasSize(2);
        });
    }

    private static Set<String> locksOf(Api api, AbstractAuthenticationToken login, List<Object> details) {
        Set<String> locks = new HashSet<>();
        for (Object each : details) {
            login.setDetails(each);
            locks.add(api.pay(login, null));
        }
        return locks;
    }
}
