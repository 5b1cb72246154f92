package io.distributedlock.internal.name;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.File;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.http.codec.multipart.FilePart;
import reactor.core.publisher.Mono;

class DigestCheckTests {

    static final class Opaque {

        int state;
    }

    interface Controller {

        void stream(long id, InputStream body);

        void mono(Mono<String> body);

        void parts(List<FilePart> body);

        void files(Optional<File[]> body);

        void opaque(Map<String, Opaque> body);

        <T> void fine(
                Object any,
                T generic,
                int[] numbers,
                ZonedDateTime at,
                Thread.State state,
                List<?> list,
                Runnable task);
    }

    private static void parse(String name, String expression) {
        Method method = Stream.of(Controller.class.getMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        new MethodExpressions(method, name, new DefaultListableBeanFactory()).template("#{" + expression + "}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stream | digest({#root.method.toString(), #root.args})
            stream | #id + digest(#body)
            stream | #root.digest({#id, #p1})
            mono   | digest(args)
            parts  | digest(args)
            files  | digest(args)
            opaque | digest(args)
            """)
    void parameterThatCanNeverWorkIsRefusedWithTheFix(String method, String expression) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(method, expression))
                .withMessageContainingAll("the parameter 'body'", "digest({#order.id, #amount})");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stream | digest(#id)
            stream | digest(#root.args[0])
            stream | digest(#body.available())
            stream | target.digest(#body)
            stream | #root.target.digest(#body)
            fine   | digest(args)
            """)
    void otherExpressionsAreAccepted(String method, String expression) {
        assertThatNoException().isThrownBy(() -> parse(method, expression));
    }
}
