package io.distributedlock.jpa.shop;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapKeyColumn;
import jakarta.persistence.MapKeyJoinColumn;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import jakarta.validation.constraints.Size;
import java.io.Serializable;
import java.math.BigDecimal;
import java.sql.Blob;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.OptimisticLockType;
import org.hibernate.annotations.OptimisticLocking;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.SoftDelete;
import org.hibernate.annotations.Subselect;
import org.hibernate.envers.Audited;
import org.hibernate.type.SqlTypes;

/** The shop's entities, with one example of each kind of mapping. */
final class Model {

    /** Runs once, after the thread's next UPDATE of an item. */
    static final ThreadLocal<Runnable> IN_FLUSH = new ThreadLocal<>();

    private Model() {}

    @Entity(name = "Item")
    public static class Item {
        @Id
        Long id;

        String sku;

        @Size(max = 20)
        String label;

        int stock;

        @Embedded
        Place place;

        @ManyToOne(fetch = FetchType.LAZY)
        Category category;

        @OneToMany(mappedBy = "item", cascade = CascadeType.ALL, orphanRemoval = true)
        @Filter(name = "by_body", condition = "body in (:bodies)")
        List<Review> reviews = new ArrayList<>();

        @ElementCollection
        @CollectionTable(name = "tag")
        @Column(name = "tag")
        Set<String> tags = new HashSet<>();

        public int getStock() {
            return stock;
        }

        public List<Review> getReviews() {
            return reviews;
        }

        public void sell() {
            stock--;
        }

        @PostUpdate
        void updated() {
            Runnable hook = IN_FLUSH.get();
            IN_FLUSH.remove();
            if (hook != null) {
                hook.run();
            }
        }
    }

    @Embeddable
    public static class Place {
        String aisle;
        Integer shelf;
        Instant seen;
    }

    @Entity(name = "Review")
    @FilterDef(name = "by_body", parameters = @ParamDef(name = "bodies", type = String.class))
    @Filter(name = "by_body", condition = "body in (:bodies)")
    public static class Review {
        @Id
        @GeneratedValue
        Long id;

        @Column(nullable = false)
        String body;

        @ManyToOne(fetch = FetchType.LAZY)
        Item item;

        static Review of(Item item, String body) {
            Review review = new Review();
            review.item = item;
            review.body = body;
            return review;
        }

        public String getBody() {
            return body;
        }
    }

    @Entity(name = "Category")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "categories")
    public static class Category {
        @Id
        Long id;

        String name;

        public String getName() {
            return name;
        }
    }

    @Entity(name = "Doc")
    public static class Doc {
        @Id
        Long id;

        @Version
        int version;

        int total;

        @OneToMany(cascade = CascadeType.ALL)
        @JoinColumn(name = "doc_id")
        List<Review> reviews;
    }

    /** Optimistic locking without a version: the old values guard an update. */
    @Entity(name = "Meter")
    @DynamicUpdate
    @OptimisticLocking(type = OptimisticLockType.DIRTY)
    public static class Meter {
        @Id
        Long id;

        int total;
    }

    @Entity(name = "Customer")
    public static class Customer {
        @Id
        Long id;

        String name;
        int credit;

        @ManyToMany(fetch = FetchType.EAGER)
        @JoinTable(name = "customer_role")
        Set<Role> roles = new HashSet<>();
    }

    @Entity(name = "ShopRole")
    public static class Role {
        @Id
        Long id;

        String name;
    }

    /** Its settings have no equals, so Hibernate finds them changed at every flush. */
    @Entity(name = "Profile")
    public static class Profile {
        @Id
        Long id;

        int total;

        @Convert(converter = SettingsAsText.class)
        Settings settings;

        @JdbcTypeCode(SqlTypes.JSON)
        Settings json;
    }

    public static class Settings {
        public String text;

        static Settings of(String text) {
            Settings settings = new Settings();
            settings.text = text;
            return settings;
        }
    }

    public static class SettingsAsText implements AttributeConverter<Settings, String> {
        @Override
        public String convertToDatabaseColumn(Settings settings) {
            return settings == null ? null : settings.text;
        }

        @Override
        public Settings convertToEntityAttribute(String text) {
            return Settings.of(text);
        }
    }

    @Entity(name = "Page")
    public static class Page {
        @Id
        Long id;

        int total;

        @Lob
        String content;

        @Lob
        Blob image;

        @Embedded
        Owner owner;

        @Column(precision = 9, scale = 2)
        BigDecimal price;

        /** PostgreSQL keeps the scale of each value. */
        @Column(columnDefinition = "numeric")
        BigDecimal credit;

        LocalDateTime touched;
        float ratio;
    }

    @Embeddable
    public static class Owner {
        String owner;

        @ElementCollection
        @CollectionTable(name = "phone")
        List<String> phones = new ArrayList<>();
    }

    /** Only holds the result of a native query. The shop drops its table. */
    @Entity(name = "Total")
    @Table(name = "no_table")
    public static class Total {
        @Id
        Long id;

        int total;
    }

    /** Its ID does not identify a row for long. */
    @Entity(name = "ItemView")
    @Immutable
    @Subselect("select row_number() over (order by sku) as id, id as item from item where stock = 1000")
    public static class ItemView {
        @Id
        Long id;

        Long item;
    }

    @Entity(name = "Bin")
    @IdClass(BinId.class)
    public static class Bin {
        @Id
        Long site;

        @Id
        Long slot;

        int total;
    }

    public record BinId(Long site, Long slot) implements Serializable {}

    /** Its ID contains an association. */
    @Entity(name = "Offer")
    public static class Offer {
        @EmbeddedId
        OfferId id;

        @MapsId("itemId")
        @ManyToOne
        Item item;

        int total;
    }

    @Embeddable
    public record OfferId(Long itemId, String shop) implements Serializable {}

    @Entity(name = "Payment")
    @Inheritance(strategy = InheritanceType.JOINED)
    public static class Payment {
        @Id
        Long id;

        int total;

        @OneToOne(mappedBy = "payment")
        Receipt receipt;

        @OneToOne(mappedBy = "payment")
        Refund refund;
    }

    @Entity(name = "Card")
    public static class Card extends Payment {
        int fee;
    }

    @Entity(name = "Receipt")
    public static class Receipt {
        @Id
        Long id;

        @OneToOne
        Payment payment;
    }

    @Entity(name = "Refund")
    public static class Refund {
        @Id
        Long id;

        @MapsId
        @OneToOne
        Payment payment;
    }

    /** Its row is inserted at once, and that of its wallet in the flush. */
    @Entity(name = "Guest")
    public static class Guest {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        @ColumnDefault("0")
        int visits;

        @ManyToOne
        Category category;

        @OneToOne(mappedBy = "guest", cascade = CascadeType.ALL)
        Wallet wallet;

        @OneToMany(mappedBy = "guest", cascade = CascadeType.ALL, orphanRemoval = true)
        Set<Wish> wishes = new HashSet<>();
    }

    @Entity(name = "Wallet")
    public static class Wallet {
        @Id
        Long id;

        @MapsId
        @OneToOne
        Guest guest;

        int balance;
    }

    /** Its hash code depends on a mutable attribute, as with Lombok's defaults. */
    @Entity(name = "Wish")
    public static class Wish {
        @Id
        Long id;

        @ManyToOne
        Guest guest;

        int amount;

        @Override
        public boolean equals(Object other) {
            return other instanceof Wish wish && id.equals(wish.id) && amount == wish.amount;
        }

        @Override
        public int hashCode() {
            return Objects.hash(id, amount);
        }
    }

    @Entity(name = "Cart")
    public static class Cart {
        @Id
        Long id;

        @Embedded
        Money money;

        @ElementCollection
        @CollectionTable(name = "step")
        @OrderColumn(name = "place")
        @Column(name = "step")
        List<String> steps;

        @ElementCollection
        @CollectionTable(name = "amount")
        @MapKeyColumn(name = "sku")
        @Column(name = "amount")
        Map<String, Integer> amounts;

        @ElementCollection
        @CollectionTable(name = "stop")
        List<Place> stops;

        @ElementCollection
        @CollectionTable(name = "spot")
        Set<Place> spots;

        @ElementCollection
        @CollectionTable(name = "wished")
        @MapKeyJoinColumn(name = "wish_id")
        @Column(name = "times")
        Map<Wish, Integer> wished;

        @ManyToOne
        Coupon coupon;
    }

    @Embeddable
    public record Money(Integer cents, String currency) {}

    @Entity(name = "Coupon")
    @SQLRestriction("deleted = false")
    public static class Coupon {
        @Id
        Long id;

        int total;
        boolean deleted;

        @ElementCollection
        @CollectionTable(name = "coupon_code")
        Set<String> codes;
    }

    @Entity(name = "Voucher")
    @SoftDelete
    public static class Voucher {
        @Id
        Long id;

        int total;
    }

    @Entity(name = "Contract")
    @Audited(withModifiedFlag = true)
    public static class Contract {
        @Id
        Long id;

        int total;
        String label;
    }
}
