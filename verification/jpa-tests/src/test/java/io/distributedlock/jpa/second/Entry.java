package io.distributedlock.jpa.second;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

@Entity(name = "Entry")
@Table(name = "entry")
public class Entry {

    @Id
    public Long id;

    public int total;
}
