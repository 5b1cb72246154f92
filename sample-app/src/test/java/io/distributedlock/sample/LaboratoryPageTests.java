package io.distributedlock.sample;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ReducedMotion;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages in a real browser, at desktop and phone widths. */
class LaboratoryPageTests extends BrowserFixture {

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
        see(page.locator("output").first(), "1 × Paid");
        see(page.locator("output").nth(1), "10 × Reserved");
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

        page.getByText("Start over").click();
        assertThat(page.locator("output").allTextContents()).containsOnly("");
    }

    @Test
    void aSmallPhoneDoesNotScrollSideways() {
        Page page = open(SMALL_PHONE, "#try", ReducedMotion.REDUCE);
        see(page.locator("#key"), "the lock");
        assertNoSidewaysScrolling(page, SMALL_PHONE);
    }

    @Test
    void aPhoneShowsTheWholeTextOfEachSelect() {
        Page page = openLaboratory(PHONE);

        for (Locator select : page.locator("#controls select").all()) {
            double shown = select.boundingBox().width;
            select.evaluate("select => select.style.width = 'max-content'");
            assertThat(shown).isEqualTo(select.boundingBox().width);
        }
    }

    @Test
    void aPhoneShowsTheAnswerBesideItsButton() {
        Page page = open(PHONE, "shop", ReducedMotion.REDUCE);
        see(page.locator("#stock"), "table");
        page.locator("#order").selectOption("9");

        page.getByText("Pay", new Page.GetByTextOptions().setExact(true)).click();

        Locator answer = page.locator("output").first();
        see(answer, "Paid");
        assertThat(answer.boundingBox().y).isBetween(0.0, 900.0);
    }

    @Test
    void theShopLinksToTheHealthEndpoint() {
        Page page = open(DESKTOP, "shop", ReducedMotion.REDUCE);

        page.route("**/favicon.ico", route -> route.fulfill());
        page.getByText("health endpoint").click();

        see(page.locator("body"), "\"status\":\"UP\"");
    }

    @Test
    void theFocusMovesOnWhenItsControlDisappears() {
        Page page = open(DESKTOP, "#2", ReducedMotion.REDUCE);
        page.locator("#back").press("Enter");
        assertThat(page.evaluate("document.activeElement.id")).isEqualTo("next");

        page.locator("#steps .try").click();
        page.locator("[data-do=stall]").press("ArrowLeft");
        assertThat(page.evaluate("document.activeElement.id")).isEqualTo("next");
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
}
