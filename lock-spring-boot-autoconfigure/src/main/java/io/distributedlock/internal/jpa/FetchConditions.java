package io.distributedlock.internal.jpa;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.hibernate.query.spi.SqmQuery;
import org.hibernate.query.sqm.internal.SqmPathVisitor;
import org.hibernate.query.sqm.tree.SqmJoinType;
import org.hibernate.query.sqm.tree.SqmVisitableNode;
import org.hibernate.query.sqm.tree.domain.SqmEntityValuedSimplePath;
import org.hibernate.query.sqm.tree.domain.SqmFkExpression;
import org.hibernate.query.sqm.tree.domain.SqmPath;
import org.hibernate.query.sqm.tree.domain.SqmPluralValuedSimplePath;
import org.hibernate.query.sqm.tree.from.SqmAttributeJoin;
import org.hibernate.query.sqm.tree.from.SqmEntityJoin;
import org.hibernate.query.sqm.tree.from.SqmFrom;
import org.hibernate.query.sqm.tree.from.SqmJoin;
import org.hibernate.query.sqm.tree.predicate.SqmPredicate;
import org.hibernate.query.sqm.tree.select.SqmQuerySpec;
import org.hibernate.query.sqm.tree.select.SqmSelectStatement;
import org.hibernate.query.sqm.tree.select.SqmSubQuery;
import org.hibernate.spi.NavigablePath;
import org.jspecify.annotations.Nullable;

/** Finds the fetches of an HQL or criteria query whose elements a condition or a further join may leave out. */
final class FetchConditions {

    private final List<SqmAttributeJoin<?, ?>> fetches = new ArrayList<>();
    private final List<NavigablePath> narrowed = new ArrayList<>();
    private final Set<String> partial = new HashSet<>();
    private boolean isUnderstood = true;

    private FetchConditions() {}

    /** Tests the name of a fetched attribute. False for each one if the query is native, or a union. */
    static Predicate<String> leaveWhole(Object query) {
        if (!(query instanceof SqmQuery<?> parsed
                && parsed.getSqmStatement() instanceof SqmSelectStatement<?> select
                && select.getQueryPart() instanceof SqmQuerySpec<?> spec)) {
            return _ -> false;
        }
        FetchConditions found = new FetchConditions();
        found.addPaths(spec.getRestriction());
        found.addPaths(spec.getHavingClausePredicate());
        spec.getSortSpecifications().forEach(order -> found.addImplicitJoins(order.getSortExpression()));
        spec.getSelectClause().getSelectionItems().forEach(found::addImplicitJoins);
        spec.getFromClause().getRoots().forEach(found::addJoins);
        found.fetches.stream()
                .filter(fetch -> found.narrowed.stream().anyMatch(fetch.getNavigablePath()::isParentOrEqual))
                .forEach(fetch -> found.partial.add(fetch.getAttribute().getName()));
        return name -> found.isUnderstood && !found.partial.contains(name);
    }

    private void addImplicitJoins(SqmVisitableNode expression) {
        expression.accept(new SqmPathVisitor(path -> {
            if (path instanceof SqmEntityValuedSimplePath || path.getLhs() instanceof SqmEntityValuedSimplePath) {
                addPath(path);
            }
        }));
    }

    /** An inner fetch of a reference counts as a way to save queries, and not as a condition. */
    private void addJoins(SqmFrom<?, ?> from) {
        List<? extends SqmFrom<?, ?>> treats = from.getSqmTreats(); // their own type differs in Hibernate 6
        isUnderstood &= treats.stream().noneMatch(SqmFrom::hasJoins);
        for (SqmJoin<?, ?> join : from.getSqmJoins()) {
            if (join instanceof SqmAttributeJoin<?, ?> part) {
                if (part.isFetched()) {
                    fetches.add(part);
                }
                if (join.getSqmJoinType() != SqmJoinType.LEFT
                        && (!part.isFetched() || part.getAttribute().isCollection())) {
                    narrowed.add(from.getNavigablePath());
                }
                addPaths(part.getJoinPredicate());
            } else if (join instanceof SqmEntityJoin<?, ?> other) {
                addPaths(other.getJoinPredicate());
            } else {
                isUnderstood = false;
            }
            addJoins(join);
        }
    }

    private void addPaths(@Nullable SqmPredicate condition) {
        if (condition != null) {
            condition.accept(new SqmPathVisitor(this::addPath) {
                @Override
                public Object visitFkExpression(SqmFkExpression<?> key) {
                    addPath(key);
                    return key;
                }

                @Override
                public Object visitSubQueryExpression(SqmSubQuery<?> query) {
                    query.getCorrelatedJoins().forEach(join -> addPath((SqmPath<?>) join));
                    return super.visitSubQueryExpression(query);
                }
            });
        }
    }

    /** A whole collection, as in "is not empty", has its own subquery, and so concerns only its owner. */
    private void addPath(SqmPath<?> path) {
        NavigablePath tested = path.getNavigablePath();
        narrowed.add(path instanceof SqmPluralValuedSimplePath ? tested.getParent() : tested);
        // An implicit join of a collection shares the join of its fetch, or of an entity graph.
        for (SqmPath<?> owner = path.getLhs(); owner != null; owner = owner.getLhs()) {
            if (owner instanceof SqmPluralValuedSimplePath) {
                partial.add(owner.getNavigablePath().getLocalName());
            }
        }
    }
}
