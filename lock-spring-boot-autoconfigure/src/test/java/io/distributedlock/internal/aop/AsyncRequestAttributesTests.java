package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.web.context.request.RequestAttributes.SCOPE_REQUEST;
import static org.springframework.web.context.request.RequestAttributes.SCOPE_SESSION;

import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockAsyncContext;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpSession;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.ServletRequestAttributes;

/** The orders of events that {@link RequestScopeTests} cannot force on a real server. */
class AsyncRequestAttributesTests {

    private final List<String> events = new ArrayList<>();
    private final MockHttpServletRequest request = new MockHttpServletRequest();
    private final ServletRequestAttributes dispatch = new ServletRequestAttributes(request);
    private final RequestAttributes scopes = Objects.requireNonNull(AsyncRequestAttributes.of(dispatch));

    private void create(String bean, int scope) {
        scopes.setAttribute(bean, new Object(), scope);
        scopes.registerDestructionCallback(bean, () -> events.add("destroyed " + bean), scope);
    }

    @Test
    void secondCallOfARequestHasTheSameScopes() {
        assertThat(AsyncRequestAttributes.of(dispatch)).isSameAs(scopes);
    }

    @Test
    void callAfterTheDispatchKeepsTheAttributesOfItsCaller() {
        dispatch.requestCompleted();

        assertThat(AsyncRequestAttributes.of(dispatch)).isSameAs(dispatch);
    }

    @Test
    void beanIsDestroyedOnceAfterTheMethodThatOutlivesItsRequest() {
        AsyncRequestAttributes.use(scopes, () -> {
            create("user", SCOPE_REQUEST);
            dispatch.requestCompleted();
            events.add("method ends");
        });
        AsyncRequestAttributes.use(scopes, () -> events.add("callback"));

        assertThat(events).containsExactly("method ends", "destroyed user", "callback");
    }

    @Test
    void removedBeanIsGoneAndNotDestroyed() {
        create("user", SCOPE_REQUEST);

        scopes.removeAttribute("user", SCOPE_REQUEST);
        dispatch.requestCompleted();

        assertThat(scopes.getAttribute("user", SCOPE_REQUEST)).isNull();
        assertThat(events).isEmpty();
    }

    @Test
    void requestObjectThatTheServerReusesStaysUntouched() {
        create("user", SCOPE_REQUEST);
        create("cart", SCOPE_REQUEST);
        dispatch.requestCompleted();
        request.clearAttributes();
        request.setAttribute("user", "the next user");

        scopes.removeAttribute("user", SCOPE_REQUEST);

        assertThat(scopes.getAttributeNames(SCOPE_REQUEST)).contains("cart").doesNotContain("user");
        assertThat(request.getAttribute("user")).isEqualTo("the next user");
    }

    @Test
    void sessionBeanIsSavedAfterTheMethodAndDestroyedWithItsSession() {
        MockHttpSession session = new MockHttpSession() {
            @Override
            public void setAttribute(String name, @Nullable Object value) {
                super.setAttribute(name, value);
                events.add("saved " + name);
            }
        };
        request.setSession(session);
        create("cart", SCOPE_SESSION);
        events.clear();

        AsyncRequestAttributes.use(scopes, () -> scopes.getAttribute("cart", SCOPE_SESSION));
        session.invalidate();

        assertThat(events).containsExactly("saved cart", "destroyed cart");
    }

    @Test
    void beanIsDestroyedAfterASecondAsynchronousCycle() throws IOException {
        request.setAsyncSupported(true);
        MockAsyncContext first = (MockAsyncContext) request.startAsync();
        create("user", SCOPE_REQUEST);
        dispatch.requestCompleted();
        var second = request.startAsync();
        for (AsyncListener listener : first.getListeners()) {
            listener.onStartAsync(new AsyncEvent(second));
        }
        assertThat(events).isEmpty();

        second.complete();

        assertThat(events).containsExactly("destroyed user");
    }

    @Test
    void eachGetterAnswersAsSpringsOwnAttributes() throws ReflectiveOperationException {
        request.getSession().setAttribute("user", "ann");
        scopes.setAttribute("user", "bob", SCOPE_REQUEST);
        List<Object> scopeIds = List.of(SCOPE_REQUEST, RequestAttributes.SCOPE_SESSION);
        Map<String, List<List<Object>>> arguments = Map.of(
                "getAttribute", scopeIds.stream().map(id -> List.of("user", id)).toList(),
                "getAttributeNames", scopeIds.stream().map(List::of).toList(),
                "resolveReference", List.of(List.of("request"), List.of("session"), List.of("other")));

        for (Method method : ServletRequestAttributes.class.getMethods()) {
            if (method.getReturnType() != void.class && method.getDeclaringClass() != Object.class) {
                for (List<Object> call : arguments.getOrDefault(method.getName(), List.of(List.of()))) {
                    assertThat(method.invoke(scopes, call.toArray()))
                            .as("%s%s", method.getName(), call)
                            .isEqualTo(method.invoke(dispatch, call.toArray()));
                }
            }
        }
    }
}
