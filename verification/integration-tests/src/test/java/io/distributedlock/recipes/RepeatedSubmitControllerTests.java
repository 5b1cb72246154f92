package io.distributedlock.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.multipart;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.recipes.RepeatedSubmitTests.NoRepeat;
import io.distributedlock.recipes.RepeatedSubmitTests.Users;
import io.distributedlock.testkit.VirtualTime;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.Part;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.net.URI;
import java.security.Principal;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.mock.web.MockMultipartFile;
import org.springframework.mock.web.MockPart;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.RequestBuilder;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.ui.Model;
import org.springframework.validation.BindingResult;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.multipart.MultipartFile;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import org.springframework.web.util.UriComponentsBuilder;
import tools.jackson.databind.JsonNode;

/** The recipe on controller methods as people write them. */
class RepeatedSubmitControllerTests {

    public record Order(String item, BigDecimal price, OffsetDateTime at, List<String> tags) {}

    public record Link(String item, URI callback) {}

    public record Freeze(long account) {}

    public record Unfreeze(long account) {}

    public static class PublicFields {

        public String item = "";
    }

    public static class Inheriting extends PublicFields {

        public int amount;
    }

    public static class Form {

        private String item = "";
        private final transient Instant received = Instant.now();

        public String getItem() {
            return item;
        }

        public void setItem(String item) {
            this.item = item;
        }

        public Instant getReceived() {
            return received;
        }
    }

    @RestController
    static class Forms {

        @NoRepeat
        @PostMapping("/record")
        public void record(@RequestBody Order order) {}

        @NoRepeat
        @PostMapping("/map")
        public void map(@RequestBody Map<String, Object> order) {}

        @NoRepeat
        @PostMapping("/inheriting")
        public void inheriting(@RequestBody Inheriting order) {}

        @NoRepeat
        @PostMapping("/jsonNode")
        public void jsonNode(@RequestBody JsonNode order) {}

        @NoRepeat
        @PostMapping("/stamped")
        public void stamped(@RequestBody Form order) {}

        @NoRepeat
        @PostMapping("/withoutEquals")
        public void withoutEquals(@RequestBody PublicFields order) {}

        @NoRepeat
        @PostMapping("/uri")
        public void uri(@RequestBody Link order) {}

        @NoRepeat
        @PostMapping("/bindingResult")
        public void bindingResult(@RequestBody Order order, BindingResult errors) {}

        @NoRepeat
        @PostMapping("/servlet")
        public void servlet(
                @RequestBody Order order,
                HttpServletRequest request,
                HttpServletResponse response,
                HttpSession session) {}

        @NoRepeat
        @PostMapping("/model")
        public void model(@RequestBody Order order, Model model) {}

        @NoRepeat
        @PostMapping("/upload")
        public void upload(@RequestParam MultipartFile file) {}

        @NoRepeat
        @PostMapping("/uploadedPart")
        public void uploadedPart(Part part) {}

        @NoRepeat
        @PostMapping("/principal")
        public void principal(@RequestBody Order order, Principal user, Locale locale, TimeZone zone) {}

        @NoRepeat
        @PostMapping("/form")
        public void form(
                @ModelAttribute Form form,
                BindingResult errors,
                RedirectAttributes redirect,
                UriComponentsBuilder links) {}

        @DistributedLock(
                name = "command:#{digest({#command.class.name, #command})}",
                waitTime = "0",
                minHoldTime = "5s")
        public void handle(Object command) {}

        @ExceptionHandler(LockNotAcquiredException.class)
        @ResponseStatus(HttpStatus.CONFLICT)
        public void repeated() {}
    }

    static class Streaming {

        @NoRepeat
        public void store(InputStream body) {}
    }

    private static ApplicationContextRunner application(Class<?> controller) {
        VirtualTime time = new VirtualTime();
        return Locking.application(controller)
                .withBean("users", Users.class, Users::new)
                .withBean(FrozenStore.class, () -> new FrozenStore(time));
    }

    @Test
    void onlyTheRepeatedRequestIsRefused() {
        List<String> paths = Stream.of(Forms.class.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(NoRepeat.class))
                .map(Method::getName)
                .toList();
        assertThat(paths).hasSize(14);

        application(Forms.class).run(context -> {
            MockMvc mvc = MockMvcBuilders.standaloneSetup(context.getBean(Forms.class))
                    .build();
            SoftAssertions.assertSoftly(all -> paths.forEach(path -> all.assertThat(
                            Stream.of("tea", "tea", "ale").map(item -> status(mvc, path, item)))
                    .as(path)
                    .containsExactly("200", "409", "200")));
        });
    }

    private static String status(MockMvc mvc, String path, String item) {
        try {
            return ""
                    + mvc.perform(request("/" + path, item))
                            .andReturn()
                            .getResponse()
                            .getStatus();
        } catch (Exception e) {
            return e.toString();
        }
    }

    private static RequestBuilder request(String path, String item) {
        if (path.startsWith("/upload")) {
            return multipart(path)
                    .file(new MockMultipartFile("file", "a.csv", null, item.getBytes(UTF_8)))
                    .part(new MockPart("part", "a.csv", item.getBytes(UTF_8)));
        }
        String json = """
                {"item": "%s", "amount": 1, "price": 1.50, "at": "2026-01-01T10:00:00+01:00", "tags": ["a"], "callback": "urn:shop:1"}""";
        return post(path)
                .principal(() -> "ann")
                .param("item", item)
                .contentType(MediaType.APPLICATION_JSON)
                .content(json.replace("%s", item));
    }

    @Test
    void commandsWithEqualFieldsDifferByTheirClass() {
        application(Forms.class).run(context -> {
            Forms forms = context.getBean(Forms.class);

            forms.handle(new Freeze(7));
            forms.handle(new Unfreeze(7));

            assertThatThrownBy(() -> forms.handle(new Freeze(7))).isInstanceOf(LockNotAcquiredException.class);
        });
    }

    @Test
    void parameterThatCanNeverWorkFailsTheStartup() {
        application(Streaming.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("digest() cannot use the parameter 'body'")
                        .hasStackTraceContaining("digest({#order.id, #amount})"));
    }
}
