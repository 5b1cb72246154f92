package io.distributedlock.sample;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ReducedMotion;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What the page says after a change of settings during a fault, and after a reload. */
class LaboratoryHistoryTests extends BrowserFixture {

    /** Records the texts of the timeline's last frame, with their horizontal positions. */
    private static final String RECORD_TEXTS = """
            const { clearRect, fillText } = CanvasRenderingContext2D.prototype;
            Object.assign(CanvasRenderingContext2D.prototype, {
              clearRect(...all) { window.drawn = []; clearRect.apply(this, all); },
              fillText(text, x, y) { drawn.push({ text: String(text), x }); fillText.call(this, text, x, y); },
            });""";

    private Page page;
    private LabVisitor visitor;
    private long start;

    @BeforeEach
    void startOver() throws Exception {
        visitor = new LabVisitor(sample.port());
        page = open(DESKTOP, "#try", ReducedMotion.NO_PREFERENCE);
        page.addInitScript(RECORD_TEXTS);
        new Shopper(sample.port()).post("/reset");
        reload();
        awaitRunningInstances();
        awaitSale();
        start = System.currentTimeMillis();
    }

    @AfterEach
    void leave() throws Exception {
        visitor.close();
    }

    @Test
    void aChangeOfStoreDuringAPauseRejectsTheStaleWriteAndSalesGoOn() {
        chooseStore("jdbc");
        press(page, "Pause");
        awaitEntry("is paused.");

        chooseStore("zookeeper");

        awaitEntry("is from before the change of store. So no sale is lost.");
        take(page, "changed-store", DESKTOP);
        awaitSale();
        awaitSale();
        assertThat(entries())
                .filteredOn(this::isNew)
                .filteredOn(entry -> entry.contains("refuses"))
                .hasSize(1);
    }

    @Test
    void startingOverRestoresTheFirstSettingsAndSaysSo() {
        chooseStore("jdbc");
        setFence(false);

        new Shopper(sample.port()).post("/reset");

        awaitEntry("The laboratory starts over.");
        see(page.locator("#store"), "ZooKeeper");
        assertThat(page.locator("[name=fence]").isChecked()).isTrue();
        awaitSale();
    }

    @Test
    void aSaleThatBeganWithoutALockIsExplained() {
        press(page, "None");
        awaitEntry("There is no lock now.");
        press(page, "Pause");
        awaitEntry("is paused.");

        press(page, "Exclusive");

        awaitEntry("began when there was no lock");
    }

    @Test
    void aReloadDoesNotMoveTheFenceOverALostSale() {
        setFence(false);
        press(page, "Pause");
        awaitEntry("overwrites newer sales.");
        page.waitForFunction("drawn.some(({ text }) => text.includes('sale lost'))");
        setFence(true);

        reload();

        page.waitForFunction("drawn.some(({ text }) => text.includes('sale lost'))");
        assertThat(page.evaluate("""
                drawn.findLast(({ text }) => text === 'fence').x > drawn.findLast(({ text }) => text.includes('sale lost')).x"""))
                .as("the fence begins after the lost sale")
                .isEqualTo(true);
        take(page, "fence-after-reload", DESKTOP);
    }

    @Test
    void aReloadAndAStepBackKeepTheLog() {
        press(page, "Crash");
        awaitEntry("has crashed.");
        visitor.await(start + 30_000, "grant", _ -> true);

        assertSameLogAfter(this::reload);
        assertSameLogAfter(() -> {
            page.locator("#back").click();
            page.locator("#next").click();
            see(page.locator("#log"), "gets the lock");
        });
    }

    @Test
    void aWriteIsJudgedByTheFenceOfItsGrant() {
        setFence(false);
        press(page, "Pause");
        awaitEntry("is paused.");
        awaitSale();
        page.waitForFunction("drawn.some(({ text }) => /^\\d{1,2}$/.test(text))"); // tokens, although the fence is off

        setFence(true);

        awaitEntry("but the fence was off when");
        take(page, "fence-turned-on", DESKTOP);
    }

    @Test
    void aFenceKnowsTheTokensOfUnfencedWrites() {
        press(page, "Pause");
        awaitEntry("is paused.");

        setFence(false);

        awaitEntry("and the fence was on when");
    }

    @Test
    void theOthersWaitForAPausedWaiter() {
        page.waitForFunction("document.getElementById('instances').innerText.includes('2nd in queue')");
        String next =
                page.locator("#instances [data-row]").filter(withText("next")).getAttribute("data-row");

        page.locator("[data-row=%s]".formatted(next)).press("p");

        awaitEntry("the others wait for it.");
        see(page.locator("#key"), "all wait for " + next);
        see(page.locator("#instances"), "waits for " + next);
        take(page, "paused-waiter", DESKTOP);
    }

    @Test
    void aDoubleClickPausesOneHolder() {
        page.locator("[data-do=stall]").dblclick();

        awaitEntry("The stock refuses");
        awaitSale();
        assertThat(entries())
                .filteredOn(this::isNew)
                .filteredOn(entry -> entry.contains("is paused."))
                .hasSize(1);
    }

    @Test
    void aSingleInstanceIsNotMistakenForTheStore() {
        page.locator("#fewer").dblclick();
        awaitEntry("B has left.");
        awaitEntry("C has left.");

        press(page, "Cut off");
        awaitEntry("reaches the store again.");
        awaitSale();
        press(page, "Pause");

        awaitEntry("writes without the lock.");
        assertThat(entries()).filteredOn(this::isNew).noneMatch(entry -> entry.contains("does not reply"));
        page.locator("#more").dblclick();
        see(page.locator("#count"), "3");
    }

    @Test
    void noOrderOfClicksBreaksTheLaboratory() {
        long seed = Long.getLong("laboratory.seed", 1);
        Random random = new Random(seed);
        List<String> controls =
                List.of("Pause", "Pause", "Crash", "Cut off", "None", "Exclusive", "Shared", "Semaphore");
        for (int i = 0; i < 40; i++) {
            switch (random.nextInt(5)) {
                case 0 -> page.locator("[name=store]").selectOption(random.nextBoolean() ? "jdbc" : "zookeeper");
                case 1 -> page.locator("[name=fence]").dispatchEvent("click"); // disabled for some kinds
                case 2 ->
                    page.locator(page.locator("#count").textContent().equals("3") ? "#more" : "#fewer")
                            .dispatchEvent("click");
                default -> press(page, controls.get(random.nextInt(controls.size())));
            }
            if (random.nextInt(3) == 0) {
                visitor.await(System.currentTimeMillis(), "write", _ -> true);
            }
        }
        press(page, "Exclusive");

        awaitRunningInstances();
        awaitSale();
        awaitSale();
        assertStockAddsUp(seed);
        assertSameLogAfter(this::reload);
        while (Integer.parseInt(page.locator("#count").textContent()) < 3) {
            page.locator("#more").click();
            awaitSale();
        }
    }

    /** Each accepted write takes one piece, and only a lost sale changes the stock otherwise. */
    private void assertStockAddsUp(long seed) {
        List<JsonNode> writes = visitor.all("write");
        int stock = writes.getFirst().get("before").asInt();
        for (JsonNode write : writes) {
            assertThat(write.get("before").asInt())
                    .as("seed %s: %s", seed, write)
                    .isEqualTo(stock);
            switch (write.get("outcome").asString()) {
                case "accepted" ->
                    assertThat(write.get("stock").asInt())
                            .as("seed %s: %s", seed, write)
                            .isEqualTo(--stock);
                case "clash" -> stock = write.get("stock").asInt();
                default -> {}
            }
        }
    }

    /** New entries may have displaced the oldest ones. */
    private void assertSameLogAfter(Runnable action) {
        List<String> before = entries();

        action.run();

        List<String> after = entries();
        assertThat(after).hasSizeGreaterThanOrEqualTo(before.size()).contains(before.getFirst());
        List<String> old = after.subList(after.indexOf(before.getFirst()), after.size());
        assertThat(old).isEqualTo(before.subList(0, old.size()));
    }

    /** The log's entries, newest first. Each begins with its time. */
    private List<String> entries() {
        return page.locator("#log li")
                .evaluateAll("all => all.map(entry => `${entry.dataset.at} ${entry.textContent}`).join('\\n')")
                .toString()
                .lines()
                .toList();
    }

    private boolean isNew(String entry) {
        return Long.parseLong(entry.substring(0, entry.indexOf(' '))) >= start;
    }

    private void awaitEntry(String text) {
        page.waitForCondition(() -> entries().stream().anyMatch(entry -> isNew(entry) && entry.contains(text)));
    }

    private void awaitSale() {
        visitor.await(
                System.currentTimeMillis(),
                "write",
                write -> write.get("outcome").asString().equals("accepted"));
    }

    private void awaitRunningInstances() {
        Pattern fault = Pattern.compile("paused|crashed|cut off|starting|leaving");
        page.waitForCondition(
                () -> !fault.matcher(page.locator("#instances").innerText()).find());
    }

    private void chooseStore(String store) {
        page.locator("[name=store]").selectOption(store);
        visitor.await(
                start, "settings", settings -> settings.get("store").asString().equals(store));
    }

    private void setFence(boolean isOn) {
        press(page, "Fence");
        awaitEntry(isOn ? "The fence is on." : "The fence is off.");
    }

    private void reload() {
        page.reload();
        see(page.locator("#log"), "gets the lock");
    }

    private static Locator.FilterOptions withText(String text) {
        return new Locator.FilterOptions().setHasText(text);
    }
}
