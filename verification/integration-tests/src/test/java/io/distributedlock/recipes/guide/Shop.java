package io.distributedlock.recipes.guide;

import io.distributedlock.LockMode;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.job.DueTime;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.Instant;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

class Shop {

    record Receipt(long id) {}

    record Catalog(String items) {}

    record Report(String text) {}

    interface Carrier {
        Mono<Long> book(long id);
    }

    interface Receipts {
        Mono<Receipt> save(long parcel);
    }

    static class Payments {

        @DistributedLock("order:#{#id}")
        public Receipt pay(long id) {
            return new Receipt(id);
        }
    }

    static class PaymentsInATransaction {

        @DistributedLock("order:#{#id}")
        @Transactional
        public Receipt pay(long id) {
            return new Receipt(id);
        }
    }

    static class Parcels {

        private final Carrier carrier;
        private final Receipts receipts;

        Parcels(Carrier carrier, Receipts receipts) {
            this.carrier = carrier;
            this.receipts = receipts;
        }

        @DistributedLock("order:#{#id}")
        public Mono<Receipt> ship(long id) {
            return carrier.book(id).flatMap(receipts::save);
        }
    }

    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @DistributedLock(name = "ledger", waitTime = "0", onContention = OnContention.SKIP)
    public @interface OnlyOneLedger {}

    static class Catalogs {

        private Catalog catalog = new Catalog("");

        @DistributedLock(name = "catalog", mode = LockMode.SHARED)
        public Catalog read() {
            return catalog;
        }

        @DistributedLock("catalog")
        public void replace(Catalog catalog) {
            this.catalog = catalog;
        }

        @DistributedLock("catalog:#{#id}")
        public void refresh(long id) {
            catalog = new Catalog("item " + id);
        }
    }

    static class Reports {

        private Report last = new Report("");

        @Scheduled(cron = "0 0 2 * * *")
        @ScheduledLock("nightly-report")
        public void report() {
            last = new Report("of this night");
        }

        @DistributedLock(name = "export", permits = 3)
        public Report export() {
            return last;
        }

        @DistributedLock(name = "import", condition = "!#dryRun")
        public Report load(boolean dryRun) {
            return dryRun ? new Report("of a trial") : last;
        }
    }

    static class Imports {

        private final PagedImport pages;

        Imports(PagedImport pages) {
            this.pages = pages;
        }

        @Scheduled(cron = "0 0 2 * * *", zone = "Europe/Berlin")
        @ScheduledLock(name = "import", takeOver = true)
        public void load() {
            pages.load();
        }
    }

    static class Days {

        Instant day() {
            Instant due = DueTime.current().orElseGet(Instant::now);
            return due;
        }
    }

    static class Stock {

        private String reserved = "";

        @Transactional
        @DistributedLock(name = "stock:#{#sku}", guarantee = Guarantee.CORRECTNESS)
        public void reserve(String sku) {
            reserved = sku;
        }

        String reserved() {
            return reserved;
        }
    }
}
