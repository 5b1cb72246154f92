package io.distributedlock.recipes;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

@Entity
@Table(name = "orders")
class Order {

    @Id
    long id;

    boolean paid;

    Order() {}

    Order(long id) {
        this.id = id;
    }
}
