package io.distributedlock.jpa.generated;

import io.distributedlock.annotation.DistributedLock;
import jakarta.persistence.CascadeType;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.BatchSize;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.SQLRestriction;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;

/** The application of the generated requests. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import(School.Calls.class)
class School {

    static final String LOCK = "school";

    static final String[] RESET = {
        "delete from teaches",
        "delete from topic",
        "delete from student",
        "delete from lesson",
        "delete from syllabus",
        "delete from tutor",
        "delete from course",
        "insert into course (id, title, seats, total) values (1, 'art', 30, 0), (2, 'law', 20, 0)",
        "insert into tutor (id) values (1), (2), (3)",
        "insert into student (id, course_id, status, fee) values (1, 1, 'PAID', 10), (2, 1, 'OPEN', 20),"
                + " (3, 2, 'PAID', 40), (4, 2, 'OPEN', 80), (5, 1, 'GONE', 160)",
        "insert into lesson (id, course_id) values (1, 1), (2, 1), (3, 2)",
        "insert into syllabus (id, course_id) values (1, 1)",
        "insert into topic (course_id, topic) values (1, 'a1'), (1, 'b1'), (2, 'a2'), (2, 'b2')",
        "insert into teaches (course_id, tutor_id) values (1, 1), (1, 2), (2, 2)"
    };

    static final List<String> ROWS = List.of(
            "select id, title, seats, total, price from course order by 1",
            "select id, course_id, status, fee from student order by 1",
            "select id, course_id from lesson order by 1",
            "select id, course_id from syllabus order by 1",
            "select course_id, topic from topic order by 1, 2",
            "select course_id, tutor_id from teaches order by 1, 2");

    static class Calls {

        @DistributedLock(LOCK)
        public void locked(Runnable work) {
            work.run();
        }

        @DistributedLock(LOCK)
        @Transactional
        public void lockedTransaction(Runnable work) {
            work.run();
        }

        @Transactional
        public void transaction(Runnable work) {
            work.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Runnable work) {
            work.run();
        }
    }

    @Entity(name = "Course")
    @FilterDef(name = "open", defaultCondition = "status = 'OPEN'")
    public static class Course {
        @Id
        Long id;

        String title;
        int seats;
        int total;
        OffsetDateTime starts;

        @Column(precision = 9, scale = 2)
        BigDecimal price;

        @OneToMany(mappedBy = "course", cascade = CascadeType.ALL, orphanRemoval = true)
        @Filter(name = "open")
        List<Student> students = new ArrayList<>();

        /** A change of only this side is not stored. */
        @OneToMany(mappedBy = "course")
        Set<Lesson> lessons = new HashSet<>();

        @ElementCollection
        @CollectionTable(name = "topic")
        @Column(name = "topic")
        @BatchSize(size = 4)
        Set<String> topics = new HashSet<>();

        @ManyToMany
        @JoinTable(name = "teaches", inverseJoinColumns = @JoinColumn(name = "tutor_id"))
        Set<Tutor> tutors = new HashSet<>();

        @OneToOne(mappedBy = "course")
        Syllabus syllabus;
    }

    @Entity(name = "Student")
    @SQLRestriction("status <> 'GONE'")
    public static class Student {
        @Id
        Long id;

        @ManyToOne(fetch = FetchType.LAZY)
        Course course;

        String status = "OPEN";
        int fee = 5;

        static Student of(long id, Course course) {
            Student student = new Student();
            student.id = id;
            student.course = course;
            return student;
        }
    }

    @Entity(name = "Lesson")
    public static class Lesson {
        @Id
        Long id;

        @ManyToOne
        Course course;
    }

    @Entity(name = "Syllabus")
    public static class Syllabus {
        @Id
        Long id;

        @OneToOne
        Course course;
    }

    @Entity(name = "Tutor")
    public static class Tutor {
        @Id
        Long id;
    }
}
