package io.distributedlock.jpa.enhanced;

import jakarta.persistence.Basic;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import java.util.Set;
import org.hibernate.annotations.LazyGroup;

/** Mapped through its accessors, so that Hibernate's own calls pass the dirty tracking. */
@Entity
public class Book {

    private Long id;
    private int sold;
    private String summary;
    private String text;
    private Book sequel;
    private Set<String> tags;

    @Id
    public Long getId() {
        return id;
    }

    public void setId(Long id) {
        this.id = id;
    }

    public int getSold() {
        return sold;
    }

    public void setSold(int sold) {
        this.sold = sold;
    }

    @Basic(fetch = FetchType.LAZY)
    @LazyGroup("summary")
    public String getSummary() {
        return summary;
    }

    public void setSummary(String summary) {
        this.summary = summary;
    }

    @Basic(fetch = FetchType.LAZY)
    @LazyGroup("text")
    public String getText() {
        return text;
    }

    public void setText(String text) {
        this.text = text;
    }

    @ManyToOne(fetch = FetchType.LAZY)
    public Book getSequel() {
        return sequel;
    }

    public void setSequel(Book sequel) {
        this.sequel = sequel;
    }

    @ElementCollection
    public Set<String> getTags() {
        return tags;
    }

    public void setTags(Set<String> tags) {
        this.tags = tags;
    }
}
