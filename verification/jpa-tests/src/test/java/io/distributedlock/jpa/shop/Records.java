package io.distributedlock.jpa.shop;

import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.PostLoad;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.BatchSize;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.ColumnTransformer;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.Subselect;
import org.hibernate.type.SqlTypes;

/** The shop's entities that can differ from their rows without another holder. */
final class Records {

    private Records() {}

    /** The database stores each attribute in another form. */
    @Entity(name = "Visit")
    public static class Visit {
        @Id
        Long id;

        int total;
        OffsetDateTime starts;

        @Column(columnDefinition = "char(8)")
        String code;

        @JdbcTypeCode(SqlTypes.JSON)
        String plan;

        @ColumnTransformer(write = "lower(?)")
        String mail;

        @Column(precision = 9, scale = 0)
        BigDecimal won;

        @Column(insertable = false, updatable = false)
        @ColumnDefault("7")
        Integer grade;
    }

    @Entity(name = "Tally")
    @DynamicUpdate
    public static class Tally {
        @Id
        Long id;

        int points;
        int visits;
    }

    @Entity(name = "Room")
    @Inheritance(strategy = InheritanceType.TABLE_PER_CLASS)
    public static class Room {
        @Id
        Long id;

        int seats;
    }

    @Entity(name = "Hall")
    public static class Hall extends Room {}

    /** The shop replaces its table with a view that numbers its rows. */
    @Entity(name = "Due")
    public static class Due {
        static final String QUERY =
                "select row_number() over (order by sku) as id, id as item from item where stock = 1000";

        @Id
        Long id;

        Long item;
    }

    @Entity(name = "Queued")
    @Subselect(Due.QUERY)
    public static class Queued {
        @Id
        Long id;

        Long item;
    }

    /** Has a collection for each way to load one by its owner's key. */
    @Entity(name = "Route")
    public static class Route {
        @Id
        Long id;

        @ElementCollection
        @CollectionTable(name = "route_town")
        @BatchSize(size = 4)
        Set<String> towns = new HashSet<>();

        @ElementCollection
        @CollectionTable(name = "route_fare")
        @Fetch(FetchMode.SUBSELECT)
        Set<String> fares = new HashSet<>();

        @OneToMany(mappedBy = "route", fetch = FetchType.EAGER)
        List<Trip> trips;
    }

    @Entity(name = "Booklet")
    public static class Booklet {
        @Id
        Long id;

        @ManyToMany
        @JoinTable(name = "booklet_coupon")
        List<Model.Coupon> coupons;
    }

    @Entity(name = "Trip")
    public static class Trip {
        @Id
        Long id;

        @ManyToOne
        Route route;

        @ManyToOne(fetch = FetchType.LAZY)
        Model.Item item;
    }

    /** Its getter needs what its callback has computed. */
    @Entity(name = "Memo")
    public static class Memo {
        private Long id;
        private String stored;
        private List<String> words;

        @Id
        public Long getId() {
            return id;
        }

        public void setId(Long id) {
            this.id = id;
        }

        public String getBody() {
            return String.join(" ", words);
        }

        public void setBody(String body) {
            stored = body;
        }

        @PostLoad
        void split() {
            words = List.of(stored.split(" ", -1));
        }
    }
}
