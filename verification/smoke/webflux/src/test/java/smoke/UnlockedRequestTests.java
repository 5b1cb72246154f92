package smoke;

import java.util.Locale;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.server.reactive.AbstractServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;

/** An application without locks cannot tell that its requests are wrapped. */
class UnlockedRequestTests {

    @EnableAutoConfiguration
    @Import(Mirror.class)
    static class Application {

        @Bean
        WebFilter tenant() {
            return (exchange, chain) -> {
                exchange.getAttributes().put("tenant", "north");
                return chain.filter(exchange);
            };
        }
    }

    @RestController
    static class Mirror {

        private final Map<String, String> answers = new TreeMap<>();

        @RequestMapping("/{name}")
        public String mirror(
                @PathVariable String name, @RequestBody(required = false) String body, ServerWebExchange exchange)
                throws ReflectiveOperationException {
            ServerHttpRequest request = exchange.getRequest();
            for (Method getter : ServerHttpRequest.class.getMethods()) {
                if (getter.getParameterCount() == 0 && !getter.getName().matches("mutate|getBody|getAttributes|getHeaders")) {
                    answers.put(name + " " + getter.getName(), withoutAddresses(getter.invoke(request)));
                }
            }
            request.getHeaders().forEach((header, values) -> answers.put(name + " " + header.toLowerCase(Locale.ROOT), withoutAddresses(values)));
            request.getAttributes().put("seen", true);
            answers.put(name + " attributes", request.getAttributes().get("tenant") + " " + exchange.getAttribute("seen"));
            answers.put(name + " body", body);
            answers.put(name + " native", ((AbstractServerHttpRequest) request).getNativeRequest().getClass().getName());
            answers.put(name + " mutated", request.mutate().header("X-Tag", "c").build().getHeaders().get("x-tag") + " " + request.getHeaders().get("X-Other"));
            return "";
        }

        /** Each run has its own ports and connection IDs. */
        private static String withoutAddresses(Object answer) {
            return String.valueOf(answer).replaceAll("127.0.0.1:\\d+", "port").replaceAll("^\\p{XDigit}{8}-\\d+$", "id");
        }
    }

    @Test
    void eachMethodOfTheRequestAnswersAsWithoutTheLibrary() throws IOException {
        assertThat(answers("--lock.backend=memory"))
                .containsEntry("get attributes", "north true")
                .containsEntry("post body", "note")
                .containsEntry("post x-tag", "[a, b]")
                .isEqualTo(answers("--lock.enabled=false"));
    }

    private static Map<String, String> answers(String setting) throws IOException {
        try (ConfigurableApplicationContext shop = new SpringApplicationBuilder(Application.class)
                .run("--server.address=127.0.0.1", "--server.port=0", setting)) {
            int port = shop.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
            send(port, "GET /get;color=red?q=a%20b&q=c&flag", "");
            send(port, "POST /post", "note");
            return shop.getBean(Mirror.class).answers;
        }
    }

    private static void send(int port, String line, String body) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            String request = """
                    %s HTTP/1.1\r
                    Host: shop.invalid\r
                    X-Tag: a\r
                    x-tag: b\r
                    X-Other: d\r
                    Cookie: user=ann; cart=7\r
                    Connection: close\r
                    Content-Length: %s\r
                    \r
                    %s""".formatted(line, body.length(), body);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 200");
        }
    }
}
