package io.distributedlock.sample;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.ReducedMotion;
import io.distributedlock.testserver.ChromiumBinary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages in a real browser, at desktop and phone widths. Saves screenshots in target/screenshots. */
@Tag("e2e")
class LaboratoryPageTests {

    private static final int DESKTOP = 1440;
    private static final int PHONE = 390;
    private static final int SMALL_PHONE = 320;
    private static final double TIMEOUT_MILLIS = 90_000;

    /** The browser's console error for a response that the shop returns on purpose. */
    private static final String SOLD_OUT = "status of 422";

    @TempDir
    private static Path data;

    private static Instance sample;
    private static Playwright playwright;
    private static Browser browser;

    private final List<String> errors = new ArrayList<>();

    @BeforeAll
    static void start() {
        Path chromium = ChromiumBinary.onPath();
        sample = Instance.start(data);
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright.chromium().launch(new BrowserType.LaunchOptions().setExecutablePath(chromium));
    }

    @AfterAll
    static void stop() {
        playwright.close();
        sample.close();
    }

    @AfterEach
    void noPageHadAnError() {
        browser.contexts().forEach(BrowserContext::close);
        assertThat(errors).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void theStoryShowsTheLostSaleAndThenTheRefusedOne(int width) {
        Page page = open(width, "", ReducedMotion.REDUCE);
        List<String> stock = List.of("8", "7", "5", "4", "3", "2");
        for (int step = 1; step <= stock.size(); step++) {
            Locator current = page.locator("#steps [aria-current=step]");
            see(page.locator("#now h2"), current.getAttribute("title"));
            see(page.locator("#stock"), "stock: " + stock.get(step - 1));
            assertThat(page.locator("#controls").isVisible()).isFalse();
            assertThat(page.locator("#log").isVisible()).isFalse();
            assertNoSidewaysScrolling(page, width);
            take(page, "story-" + step, width);
            page.locator("#next").click();
        }
        see(page.locator("#code"), "@DistributedLock");
        assertNoSidewaysScrolling(page, width);
        take(page, "code", width);
        page.locator("#next").click();
        see(page.locator("#now h2"), "Your turn.");
        page.locator("#back").click();
        see(page.locator("#now h2"), "In Spring, this is one line.");
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void aStepWaitsForTheVisitorAndCanBeSeenAgain(int width) {
        Page page = open(width, "", ReducedMotion.NO_PREFERENCE);
        see(page.locator("#play"), "Stop the picture");
        see(page.locator("#play"), "Show again");
        see(page.locator("#stock"), "stock: 8");
        page.locator("#play").click();
        see(page.locator("#play"), "Stop the picture");
        see(page.locator("#now h2"), "An instance sells a chair.");
        page.locator("#steps button").nth(3).click();
        see(page.locator("#now h2"), "A lock has a lease.");
        page.locator("#steps .try").click();
        see(page.locator("#now h2"), "Your turn.");
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void theShopIsAClickAway(int width) {
        Page page = open(width, "", ReducedMotion.REDUCE);
        page.getByText("A shop with such locks").click();
        see(page.locator("h1"), "Shop with locks");
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void aVisitorInjectsFaultsIntoRealInstances(int width) {
        Page page = openLaboratory(width);
        Page other = openLaboratory(DESKTOP);
        Locator log = page.locator("#log");
        see(page.locator("#visitors"), "2 visitors");

        press(page, "Pause");
        see(log, "is paused.");
        see(log, "The stock refuses");
        assertNoSidewaysScrolling(page, width);
        take(page, "refused", width);
        see(other.locator("#log"), "The stock refuses");

        page.locator("[data-row=B]").click();
        assertThat(page.locator("[name=who]").inputValue()).isEqualTo("B");
        page.locator("[name=who]").selectOption("");
        press(page, "Crash");
        see(log, "has crashed.");
        take(page, "crashed", width);
        see(log, "starts again.");

        press(page, "Cut off");
        see(log, "cannot reach the store.");
        see(log, "stops its work.");
        take(page, "cut", width);

        press(page, "Fence");
        see(log, "The fence is off.");
        press(page, "Pause");
        see(log, "overwrites newer sales.");
        press(page, "Fence");
        see(log, "The fence is on.");
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void aVisitorChoosesLockStoreAndInstances(int width) {
        Page page = openLaboratory(width);
        Locator log = page.locator("#log");

        page.locator("#more").dblclick();
        see(page.locator("#count"), "5");
        see(log, "E starts.");
        press(page, "Semaphore");
        see(log, "Two at a time.");
        see(page.locator("#key"), "hold it");
        take(page, "semaphore", width);
        press(page, "Shared");
        see(log, "Readers together, writers alone.");
        take(page, "shared", width);
        press(page, "None");
        see(log, "A sale is lost.");
        take(page, "none", width);
        press(page, "Exclusive");
        see(log, "One at a time.");
        page.locator("#fewer").dblclick();
        see(log, "D has left.");
        see(log, "E has left.");
        page.locator("[name=store]").selectOption("jdbc");
        see(log, "The locks are in H2 now.");
        see(page.locator("#key"), "holds the lock");
        page.locator("[name=store]").selectOption("zookeeper");
        see(log, "The locks are in ZooKeeper now.");
        see(page.locator("#count"), "3");
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void theShopSaysWhatBecameOfEachCall(int width) {
        Page page = open(width, "shop", ReducedMotion.REDUCE);
        Locator results = page.locator("#answers");
        see(page.locator("#stock"), "table");
        page.getByText("Start over").click();
        see(results, "Done");
        page.getByText("Double click").click();
        see(results, "Paid");
        see(results, "Already paid");
        page.getByText("50 at once").click();
        see(results, "Reserved");
        see(results, "Sold out");
        assertNoSidewaysScrolling(page, width);
        take(page, "shop", width);

        page.locator("#order").selectOption("3");
        page.getByText("Pay", new Page.GetByTextOptions().setExact(true)).click();
        see(results, "/orders/3/pay");
        page.locator("#sku").selectOption("chair");
        page.getByText("Reserve", new Page.GetByTextOptions().setExact(true)).click();
        see(results, "/stock/chair/reserve");
        page.getByText("Run now").click();
        see(results, "/reports");
        page.getByText("Pay slowly").click();
        see(results, "takes=20s");
    }

    @Test
    void aSmallPhoneDoesNotScrollSideways() {
        Page page = open(SMALL_PHONE, "#try", ReducedMotion.REDUCE);
        see(page.locator("#key"), "the lock");
        assertNoSidewaysScrolling(page, SMALL_PHONE);
    }

    @Test
    void theKeyboardDoesAllThatTheMouseDoes() {
        Page page = open(DESKTOP, "#5", ReducedMotion.NO_PREFERENCE);
        page.keyboard().press("ArrowLeft");
        see(page.locator("#now h2"), "A lock has a lease.");
        page.keyboard().press("Space");
        see(page.locator("#play"), "Run the picture");
        for (int i = 0; i < 4; i++) {
            page.keyboard().press("ArrowRight");
        }
        see(page.locator("#now h2"), "Your turn.");
        see(page.locator("#log"), "gets the lock");
        page.locator("[data-row=B]").focus();
        page.keyboard().press("ArrowUp");
        page.keyboard().press("Enter");
        assertThat(page.locator("[name=who]").inputValue()).isEqualTo("A");
        page.keyboard().press("c");
        see(page.locator("#log"), "A has crashed.");
    }

    /** Opens the laboratory and clears its log, which begins with the events of other tests. */
    private Page openLaboratory(int width) {
        Page page = open(width, "#try", ReducedMotion.NO_PREFERENCE);
        see(page.locator("#log"), "gets the lock");
        page.evaluate("document.getElementById('log').replaceChildren()");
        return page;
    }

    private Page open(int width, String step, ReducedMotion motion) {
        Page page = browser.newPage(
                new Browser.NewPageOptions().setViewportSize(width, 900).setReducedMotion(motion));
        page.setDefaultTimeout(TIMEOUT_MILLIS);
        page.onPageError(errors::add);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") && !message.text().contains(SOLD_OUT)) {
                errors.add(message.text());
            }
        });
        page.navigate("http://localhost:%d/%s".formatted(sample.port(), step));
        return page;
    }

    private static void press(Page page, String control) {
        page.locator("#controls")
                .getByText(control, new Locator.GetByTextOptions().setExact(true))
                .click();
    }

    private static void see(Locator place, String text) {
        place.filter(new Locator.FilterOptions().setHasText(text)).waitFor();
    }

    private static void assertNoSidewaysScrolling(Page page, int width) {
        assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(width);
    }

    private static void take(Page page, String name, int width) {
        page.screenshot(new Page.ScreenshotOptions()
                .setFullPage(width == PHONE)
                .setPath(Path.of("target", "screenshots", name + "-" + width + ".png")));
    }
}
