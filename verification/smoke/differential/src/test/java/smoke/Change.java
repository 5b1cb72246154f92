package smoke;

import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A difference between two {@link Snapshot snapshots} that an application can notice.
 *
 * @param subject "bean" or "type", and the simple name of the bean's original class or of the type
 */
record Change(String subject, String description) {

    static List<Change> between(String application, Properties without, Properties with) {
        List<Change> changes = new ArrayList<>();
        TreeSet<String> keys = new TreeSet<>(without.stringPropertyNames());
        keys.addAll(with.stringPropertyNames());
        for (String key : keys) {
            String before = without.getProperty(key);
            String after = with.getProperty(key, "missing");
            String description =
                    "%s: %s was %s, is %s".formatted(application, key, without.getProperty(key, "missing"), after);
            if (key.startsWith(Snapshot.BEAN)) {
                if (before != null && !before.equals(after)) {
                    changes.add(new Change(Snapshot.BEAN + simpleName(before.split(" ")[0]), description));
                }
            } else if (before == null ? namesOurBean(after, with) : isSingleBean(before) && !before.equals(after)) {
                changes.add(new Change(Snapshot.TYPE + simpleName(key), description));
            }
        }
        return changes;
    }

    private static boolean isSingleBean(String candidates) {
        return !candidates.startsWith(Snapshot.AMBIGUOUS);
    }

    /**
     * A new candidate for a type such as {@code Clock} would make the application's own bean of that type ambiguous.
     */
    private static boolean namesOurBean(String candidates, Properties snapshot) {
        return Stream.of(candidates.split(" "))
                .anyMatch(name -> name.startsWith("distributedLock")
                        || snapshot.getProperty(Snapshot.BEAN + name, "").startsWith("io.distributedlock."));
    }

    private static String simpleName(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }

    @Override
    public String toString() {
        return description + System.lineSeparator();
    }
}
