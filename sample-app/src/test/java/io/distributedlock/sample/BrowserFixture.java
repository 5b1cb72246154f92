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
import org.junit.jupiter.api.io.TempDir;

/** A running sample, and Chromium. Saves screenshots in target/screenshots. */
@Tag("e2e")
abstract class BrowserFixture {

    static final int DESKTOP = 1440;
    static final int PHONE = 390;
    static final int SMALL_PHONE = 320;
    private static final double TIMEOUT_MILLIS = 90_000;

    /** The browser's console error for a response that the shop returns on purpose. */
    private static final String SOLD_OUT = "status of 422";

    @TempDir
    private static Path data;

    static Instance sample;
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

    Page open(int width, String step, ReducedMotion motion) {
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

    static void press(Page page, String control) {
        page.locator("#controls")
                .getByText(control, new Locator.GetByTextOptions().setExact(true))
                .click();
    }

    static void see(Locator place, String text) {
        place.filter(new Locator.FilterOptions().setHasText(text)).waitFor();
    }

    static void assertNoSidewaysScrolling(Page page, int width) {
        assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(width);
    }

    static void take(Page page, String name, int width) {
        page.screenshot(new Page.ScreenshotOptions()
                .setFullPage(width == PHONE)
                .setPath(Path.of("target", "screenshots", name + "-" + width + ".png")));
    }
}
