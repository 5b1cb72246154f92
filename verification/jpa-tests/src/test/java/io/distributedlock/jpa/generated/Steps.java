package io.distributedlock.jpa.generated;

import io.distributedlock.jpa.generated.Part.Step;
import io.distributedlock.jpa.generated.School.Course;
import io.distributedlock.jpa.generated.School.Lesson;
import io.distributedlock.jpa.generated.School.Student;
import io.distributedlock.jpa.generated.School.Syllabus;
import io.distributedlock.jpa.generated.School.Tutor;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.hibernate.Hibernate;

/**
 * The usual steps of a request, for one course. In their code, {@code course(id)} is {@code find}.
 *
 * <p>Left out are the accepted limits: a bulk update, a formula, the inverse side of a many-to-many, a column that
 * converts its value or has a default, a callback that counts loads, an inner fetch of a reference that some elements
 * lack, and a change of the schema within a transaction.
 *
 * @param newId an ID that no other step uses
 */
record Steps(long id, long newId) {

    private static final String DUE = "2030-01-02T08:00:00.123456789+09:00";

    List<Step> reads() {
        return List.of(
                look("course.seats", course -> course.seats),
                look("course.students", Steps::studentsOf),
                look("course.topics", course -> new TreeSet<>(course.topics)),
                look("course.tutors", course -> course.tutors.size()),
                look("course.lessons", Steps::lessonsOf),
                step("find(Student.class, 2)", request -> request.entities.find(Student.class, 2L) != null),
                step(
                        "getReference(Course.class, {id})",
                        request -> request.entities.getReference(Course.class, id) != null),
                step("loadFiltered({id})", request -> request.loadFiltered(id)),
                query("from Course"),
                query("from Student"),
                fetch("left join fetch c.students", false, course -> course.students),
                fetch("join fetch c.students where c.id = {id}", false, course -> course.students),
                fetch("join fetch c.topics where c.id = {id}", false, course -> course.topics),
                fetch("left join fetch c.tutors", false, course -> course.tutors),
                fetch("join fetch c.students s where s.status = 'OPEN'", true, course -> course.students),
                fetch("join fetch c.topics t where t like 'a%'", true, course -> course.topics),
                fetch("join fetch c.tutors t where t.id = 2", true, course -> course.tutors),
                fetch("join fetch c.lessons l where l.id > 1", true, course -> course.lessons),
                sql("select * from course where id = {id}", false),
                sql("select id, title, seats, total, starts, price from course", false),
                sql("select id, upper(title) as title, seats, total, starts, price from course where id = {id}", true));
    }

    /** Changes in memory, which need no transaction. */
    List<Step> changes() {
        return List.of(
                change("course.seats--", course -> course.seats--),
                change("course.title += '+'", course -> course.title += '+'),
                change("course.price = new BigDecimal(\"1.005\")", course -> course.price = new BigDecimal("1.005")),
                change("course.starts = parse(\"" + DUE + "\")", course -> course.starts = OffsetDateTime.parse(DUE)),
                change("course.total = course.students.size()", course -> course.total = course.students.size()),
                change("course.students.forEach(s -> s.fee++)", course -> each(course, student -> student.fee++)),
                change("course.students.add(Student.of({new}, course))", this::enroll),
                change("course.students.clear()", course -> course.students.clear()),
                change("course.topics.add(\"a{new}\")", course -> course.topics.add("a" + newId)),
                change("course.topics.clear()", course -> course.topics.clear()),
                change(
                        "course.topics = Set.of(\"b{new}\")",
                        course -> course.topics = new HashSet<>(List.of("b" + newId))),
                change("course.tutors.clear()", course -> course.tutors.clear()),
                change("course.lessons.removeIf(l -> l.id == 2)", course -> course.lessons.removeIf(l -> l.id == 2)),
                change("course.lessons = new HashSet<>()", course -> course.lessons = new HashSet<>()),
                use("course.tutors.add(find(Tutor.class, 3))", this::hire),
                use(
                        "course.lessons.add(find(Lesson.class, 3))",
                        (request, course) -> course.lessons.add(lesson(request))),
                use("find(Lesson.class, 3).course = course", (request, course) -> lesson(request).course = course),
                use("kept = course.students", (request, course) -> request.kept.put(id, course.students)),
                use(
                        "kept.add(Student.of({new}, course))",
                        (request, course) ->
                                request.kept.getOrDefault(id, course.students).add(Student.of(newId, course))),
                step("saved.forEach(s -> s.course.students.add(s))", request -> {
                    request.saved.forEach(student -> student.course.students.add(student));
                    request.saved.clear();
                    return "";
                }),
                change(
                        "course.students.forEach(s -> s.status = s.fee > 15 ? \"GONE\" : \"PAID\")",
                        course -> each(course, student -> student.status = student.fee > 15 ? "GONE" : "PAID")));
    }

    /** These need a transaction. */
    List<Step> writes() {
        return List.of(
                use("flush()", (request, _) -> request.entities.flush()),
                use("flush(); clear()", (request, _) -> {
                    request.entities.flush();
                    request.entities.clear();
                    request.kept.clear();
                    request.saved.clear();
                }),
                use("saved.add(persist(Student.of({new}, course)))", (request, course) -> {
                    request.saved.add(Student.of(newId, course));
                    request.entities.persist(request.saved.getLast());
                }),
                use(
                        "merge(Student.of({new}, course))",
                        (request, course) -> request.entities.merge(Student.of(newId, course))),
                use("course.lessons.remove(lesson 3); remove(lesson 3)", (request, course) -> {
                    course.lessons.remove(lesson(request));
                    request.entities.remove(lesson(request));
                }),
                use("persist(new Syllabus({new}, course(2)))", (request, _) -> {
                    Syllabus syllabus = new Syllabus();
                    syllabus.id = newId;
                    syllabus.course = request.course(2);
                    request.entities.persist(syllabus);
                }));
    }

    /** Each builds on what it reads, and says in SQL what it must achieve. */
    List<Step> changesUnderTheLock() {
        String visible = "course_id = {id} and status <> 'GONE'";
        return List.of(
                achieve("course.seats--", "update course set seats = seats - 1 where id = {id}", (_, c) -> c.seats--),
                achieve(
                        "course.title += '+'",
                        "update course set title = concat(title, '+') where id = {id}",
                        (_, c) -> c.title += '+'),
                achieve(
                        "find(Student.class, 1).fee++",
                        "update student set fee = fee + 1 where id = 1",
                        (request, _) ->
                                Hibernate.unproxy(request.entities.find(Student.class, 1L), Student.class).fee++),
                achieve(
                        "course.topics.add(\"a{new}\")",
                        "insert into topic (course_id, topic) values ({id}, 'a{new}')",
                        (_, c) -> c.topics.add("a" + newId)),
                achieve(
                        "course.students.add(Student.of({new}, course)); flush()",
                        newStudent("{id}", "{new}"),
                        (request, c) -> {
                            enroll(c);
                            request.entities.flush();
                        }),
                buildOn(
                        c -> c.students,
                        "course.total = course.students.size()",
                        count("student where " + visible),
                        c -> c.total = c.students.size()),
                buildOn(
                        c -> c.topics,
                        "course.total = course.topics.size()",
                        count("topic where course_id = {id}"),
                        c -> c.total = c.topics.size()),
                buildOn(
                        c -> c.tutors,
                        "course.total = course.tutors.size()",
                        count("teaches where course_id = {id}"),
                        c -> c.total = c.tutors.size()),
                buildOn(
                        c -> c.lessons,
                        "course.total = course.lessons.size()",
                        count("lesson where course_id = {id}"),
                        c -> c.total = c.lessons.size()),
                buildOn(
                        c -> c.students,
                        "course.students.forEach(s -> s.fee++)",
                        "update student set fee = fee + 1 where " + visible,
                        c -> each(c, s -> s.fee++)),
                use("course.students.removeIf(s -> s.id > 1)", (request, c) -> {
                    // The stale list of the other course would save a student again whom the rival has moved.
                    if (request.isFresh(c.students) && request.isFresh(request.course(3 - id).students)) {
                        c.students.removeIf(s -> Hibernate.unproxy(s, Student.class).id > 1);
                        request.changed(fill("delete from student where id > 1 and " + visible));
                    }
                }),
                buildOn(
                        c -> c.topics,
                        "course.topics.removeIf(t -> t.startsWith(\"a\"))",
                        "delete from topic where course_id = {id} and topic like 'a%'",
                        c -> c.topics.removeIf(t -> t.startsWith("a"))));
    }

    static List<String> ofRival(long id, long newId) {
        return List.of(
                        "update course set seats = seats - 1 where id = {id}",
                        "update course set title = concat(title, '!') where id = {id}",
                        "update student set fee = fee + 100",
                        "update student set status = 'GONE' where id > 1 and course_id = {id}",
                        "update student set course_id = 3 - course_id where id > 1",
                        "delete from student where id > 1 and course_id = {id}",
                        newStudent("{id}", "{new}"),
                        "insert into topic (course_id, topic) values ({id}, 'a{new}')",
                        "delete from topic where course_id = {id} and topic like 'b%'",
                        "delete from teaches where tutor_id = 2",
                        "insert into lesson (id, course_id) values ({new}, {id})",
                        "update lesson set course_id = 3 - course_id")
                .stream()
                .map(new Steps(id, newId)::fill)
                .toList();
    }

    static Step lookAtAll() {
        return new Step(
                "lookAtAll();",
                request -> LongStream.of(1, 2)
                        .mapToObj(request::course)
                        .map(c -> List.of(
                                c.title + " " + c.seats + " " + c.price + " " + c.starts + " " + (c.syllabus != null),
                                studentsOf(c),
                                lessonsOf(c),
                                new TreeSet<>(c.topics),
                                c.tutors.size()))
                        .toList());
    }

    private static List<String> studentsOf(Course course) {
        return course.students.stream()
                .map(student -> Hibernate.unproxy(student, Student.class))
                .map(student -> student.id + " " + student.status + " " + student.fee)
                .sorted()
                .toList();
    }

    private static List<Long> lessonsOf(Course course) {
        return course.lessons.stream().map(lesson -> lesson.id).sorted().toList();
    }

    private static void each(Course course, Consumer<Student> change) {
        course.students.forEach(student -> change.accept(Hibernate.unproxy(student, Student.class)));
    }

    private static Lesson lesson(Request request) {
        return Objects.requireNonNull(request.entities.find(Lesson.class, 3L));
    }

    private void enroll(Course course) {
        course.students.add(Student.of(newId, course));
    }

    private void hire(Request request, Course course) {
        course.tutors.add(request.entities.find(Tutor.class, 3L));
    }

    private static String newStudent(String course, String id) {
        return "insert into student (id, course_id, status, fee) values (%s, %s, 'OPEN', 5)".formatted(id, course);
    }

    private static String count(String rows) {
        return "update course set total = (select count(*) from %s) where id = {id}".formatted(rows);
    }

    private String fill(String text) {
        return text.replace("{id}", String.valueOf(id)).replace("{new}", String.valueOf(newId));
    }

    private Step step(String code, Function<Request, Object> action) {
        return new Step(fill(code.replaceAll("(?<!\\.)\\bcourse(?=[.)]|$)", "course({id})")) + ";", action);
    }

    private Step look(String code, Function<Course, Object> value) {
        return step("look(" + code + ")", request -> value.apply(request.course(id)));
    }

    private Step change(String code, Consumer<Course> change) {
        return use(code, (_, course) -> change.accept(course));
    }

    private Step use(String code, BiConsumer<Request, Course> action) {
        return step(code, request -> {
            action.accept(request, request.course(id));
            return "";
        });
    }

    private Step query(String query) {
        return step(
                "query(\"" + query + "\")",
                request -> request.entities
                        .createQuery(query, Object.class)
                        .getResultList()
                        .size());
    }

    private Step fetch(String join, boolean isFiltered, Function<Course, Collection<?>> attribute) {
        String query = fill("from Course c " + join);
        return step("query(\"" + query + "\")", request -> request.fetch(query, isFiltered, attribute));
    }

    private Step sql(String query, boolean computes) {
        return step("nativeQuery(\"" + query + "\")", request -> {
            request.hasComputedAColumn |= computes;
            return request.entities
                    .createNativeQuery(fill(query), Course.class)
                    .getResultList()
                    .size();
        });
    }

    private Step achieve(String code, String sql, BiConsumer<Request, Course> change) {
        return use(code, change.andThen((request, _) -> request.changed(fill(sql))));
    }

    private Step buildOn(Function<Course, Collection<?>> collection, String code, String sql, Consumer<Course> change) {
        return use(code, (request, course) -> {
            if (request.isFresh(collection.apply(course))) {
                change.accept(course);
                request.changed(fill(sql));
            }
        });
    }
}
