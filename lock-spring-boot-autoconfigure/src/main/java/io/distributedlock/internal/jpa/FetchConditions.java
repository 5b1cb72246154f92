package io.distributedlock.internal.jpa;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.hibernate.query.spi.SqmQuery;
import org.hibernate.query.sqm.internal.SqmPathVisitor;
import org.hibernate.query.sqm.tree.SqmJoinType;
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
        spec.getSortSpecifications()
                .forEach(order -> order.getSortExpression().accept(new SqmPathVisitor(path -> {
                    if (path.getLhs() instanceof SqmEntityValuedSimplePath) { // an implicit inner join
                        found.narrowed.add(path.getNavigablePath());
                    }
                })));
        spec.getFromClause().getRoots().forEach(found::addJoins);
        Set<String> partial = found.fetches.stream()
                .filter(fetch -> found.narrowed.stream().anyMatch(fetch.getNavigablePath()::isParentOrEqual))
                .map(fetch -> fetch.getAttribute().getName())
                .collect(Collectors.toSet());
        return name -> found.isUnderstood && !partial.contains(name);
    }

    /** An inner fetch of a reference counts as a way to save queries, and not as a condition. */
    private void addJoins(SqmFrom<?, ?> from) {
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
    }
}
