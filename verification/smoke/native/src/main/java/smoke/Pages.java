package smoke;

import io.distributedlock.annotation.DistributedLock;
import jakarta.servlet.http.HttpServletRequest;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.oauth2.core.user.DefaultOAuth2User;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.ui.Model;
import org.springframework.validation.BindingResult;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.multipart.MultipartFile;
import smoke.Names.Card;
import smoke.Names.Coupon;
import smoke.Names.Gift;
import smoke.Names.Guest;
import smoke.Names.Member;
import smoke.Names.NoRepeat;
import smoke.Names.Order;
import tools.jackson.databind.json.JsonMapper;

@RestController
public class Pages {

    private static final Order ORDER = new Order(
            7, new UUID(1, 2), LocalDate.of(2027, 1, 3), new ArrayList<>(List.of("a", "b")), new Card("4111"));

    private final Names names;
    private final CompletableFuture<String> payment = new CompletableFuture<>();

    Pages(Names names) {
        this.names = names;
    }

    @GetMapping("/pay/{id}")
    @DistributedLock(name = "order:#{#id}", waitTime = "0")
    public String pay(@PathVariable long id) {
        return payment.join();
    }

    @GetMapping("/confirm")
    public void confirm() {
        payment.complete("paid");
    }

    @PostMapping("/upload")
    @NoRepeat
    public String upload(
            @ModelAttribute Card card,
            BindingResult errors,
            @RequestParam MultipartFile file,
            Model model,
            HttpServletRequest request) {
        return names.held();
    }

    /** Returns the names of the locks, or the exception. */
    @GetMapping("/names/{kind}")
    public String names(@PathVariable String kind) {
        try {
            return call(kind);
        } catch (RuntimeException | LinkageError e) {
            return "throws " + e + ", caused by " + NestedExceptionUtils.getMostSpecificCause(e);
        }
    }

    private String call(String kind) {
        return switch (kind) {
            case "properties" -> names.properties(ORDER);
            case "nested" -> names.nested(ORDER, false);
            case "size" -> names.size(ORDER);
            case "root" -> names.root(7);
            case "class" -> names.withClass(new Card("4111"));
            case "record" -> names.submit(ORDER);
            case "json" -> names.submit(JsonMapper.builder().build().readTree("{\"a\": [1, 2], \"b\": \"c\"}"));
            case "registered" -> names.submit(new Gift("roses"));
            case "login" -> names.submit(UsernamePasswordAuthenticationToken.authenticated("ann", null, List.of()));
            case "issuer" -> names.submit(UsernamePasswordAuthenticationToken.authenticated(jwt(), null, List.of()));
            case "otherBean" -> names.ofRegion();
            case "otherText" -> names.text(new Coupon("spring"));
            case "otherRecord" -> names.submit(new Coupon("spring"));
            case "otherPrincipal" -> names.submit(new Guest("ann", 3));
            case "otherUser" -> names.submit(new Member("ann", new Coupon("spring")));
            case "otherLogin" -> names.submit(new DefaultOAuth2User(List.of(), Map.of("sub", "ann"), "sub"));
            case "otherMethod" -> names.code(new Coupon("spring"));
            default -> throw new AssertionError(kind);
        };
    }

    private static Jwt jwt() {
        return Jwt.withTokenValue("token")
                .header("alg", "none")
                .subject("ann")
                .issuer("https://login.invalid")
                .build();
    }
}
