package io.distributedlock.internal.name;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.util.ReflectionUtils;

/** Keys as other lock libraries and {@code @Cacheable} write them. */
class PastedKeyTests {

    static class Shop {

        void pay(long id, String note) {}
    }

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final Method method = ReflectionUtils.findMethod(Shop.class, "pay", long.class, String.class);
    private final MethodExpressions expressions = new MethodExpressions(method, "Shop.pay", beans);

    PastedKeyTests() {
        beans.registerSingleton("users", "ann");
    }

    @Test
    void nameMayEndLikeANumberWithAnExponent() {
        assertThat(names("timetable:class-7e")).containsExactly("timetable:class-7e");
    }

    @Test
    void noNameMakesTheCheckThrowAnythingButItsOwnError() {
        String[] pieces =
                "7 e E 0x L . f a id #id # @ ' \" ( ) [ ] { } #{ + - ? : ! ^ $ & | < = , T new \\ é".split(" ", -1);
        Random random = new Random(Long.getLong("names.seed", 1));
        List<String> all = new ArrayList<>(List.of("(".repeat(9_000), "1+".repeat(4_000) + "1", "x".repeat(20_000)));
        for (int i = 0; i < 20_000; i++) {
            all.add(random.ints(1 + random.nextInt(7), 0, pieces.length)
                    .mapToObj(piece -> pieces[piece])
                    .collect(Collectors.joining()));
        }

        for (String name : all) {
            assertThatNoException().as(name).isThrownBy(() -> BareExpression.of(name));
        }
    }

    @Test
    void expressionThatBreaksTheTokenizerIsReportedAsInvalid() {
        assertThatIllegalArgumentException().isThrownBy(() -> names("#{7e}")).withMessageContaining("'7e' is not SpEL");
    }

    private List<String> names(String template) {
        return expressions.template(template).names(expressions.call(new Shop(), new Object[] {7L, "gift"}));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "#id | #{#id} | 7",
                "'o' + (#id > 9 ? 'x' : '') | #{'o' + (#id > 9 ? 'x' : '')} | o",
                "'o' + #id % 10000000000L | #{'o' + #id % 10000000000L} | o7",
                "'order:' + #id | order:#{#id} | order:7",
                "'a b/' + #id + ':' + #note.substring(1) | a b/#{#id}:#{#note.substring(1)} | a b/7:ift",
                "#id + 1 + ':' + #note?.length() | #{(#id + 1)}:#{#note?.length()} | 8:4",
                "'{' + #id + '}' | #{'{'}#{#id}#{'}'} | {7}",
                "'order:'.concat(#note) | #{'order:'.concat(#note)} | order:gift",
                "'cart:' + @users.toUpperCase() | cart:#{@users.toUpperCase()} | cart:ANN",
                "'cart:' + @users | cart:#{@users} | cart:ann",
                "@users.toUpperCase() | #{@users.toUpperCase()} | ANN",
                "T(java.lang.Math).abs(-3) | #{T(java.lang.Math).abs(-3)} | 3",
                "#root.args[1] | #{#root.args[1]} | gift"
            })
    void expressionIsRefusedWithATextThatWorks(String pasted, String fix, String lock) {

        assertThatIllegalArgumentException()
                .isThrownBy(() -> names(pasted))
                .withMessageEndingWith("write \"" + fix + "\"");
        assertThat(names(fix)).containsExactly(lock);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'orders' | #{'orders'} | 'orders'",
                "@users.bytes | #{@users.bytes} | @users.bytes",
                "'order:' + #{#id} | order:#{#id} | 'order:' + 7"
            })
    void nameThatMayBeTextKeepsItsLockAndIsOnlyWarnedAbout(String name, String fix, String lock) {
        assertThat(BareExpression.of(name)).contains(new BareExpression(fix, false));
        assertThat(names(name)).containsExactly(lock);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "report",
                "nightly-report",
                "a.b",
                "ops@example.com",
                "@daily",
                "42",
                "import(v2)",
                "it's",
                "order:#{'a' + #id}",
                "order-#id"
            })
    void ordinaryNameIsNotAnExpression(String name) {
        assertThat(BareExpression.of(name)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "#root.args[0], 7",
        "args[1], gift",
        "#root.methodName, pay",
        "#root.method.name, pay",
        "#root.targetClass.simpleName, Shop"
    })
    void rootsOfCacheableWork(String expression, String lock) {
        assertThat(names("#{" + expression + "}")).containsExactly(lock);
    }

    @ParameterizedTest
    @ValueSource(strings = {"#{#root.caches[0].name}", "#{#root.argz}"})
    void otherRootsFailAtStartup(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> expressions.template(name))
                .withMessageContaining("#root has method, methodName");
    }

    @Test
    void adviceThatStillJoinsTextWarnsOfNull() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> names("#id > 0 ? 'order:' + #note : 'none'"))
                .withMessageContaining("no operand of + can be null");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> names("'order:' + #note"))
                .withMessageNotContaining("null");
    }
}
