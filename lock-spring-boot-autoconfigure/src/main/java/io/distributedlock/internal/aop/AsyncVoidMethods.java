package io.distributedlock.internal.aop;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;

/** Recognizes the thread of an {@code @Async void} method by its stack. Nobody learns of that method's exception. */
public final class AsyncVoidMethods {

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private AsyncVoidMethods() {}

    /** Also true if the method has yet to start, because its own lock is being acquired. */
    public static boolean isOneRunning() {
        List<StackFrame> outermostFirst = STACK.walk(frames -> frames.toList().reversed());
        List<StackFrame> task = outermostFirst.stream()
                .dropWhile(frame -> frame.getDeclaringClass() != AsyncExecutionInterceptor.class)
                .toList();
        // An executor may run the task on its caller's thread, which is then still in the interceptor.
        if (task.isEmpty() || task.getFirst().getMethodName().equals("invoke")) {
            return false;
        }
        return task.stream()
                .dropWhile(frame -> frame.getDeclaringClass() != AopUtils.class)
                .skip(1)
                .limit(1)
                .allMatch(method -> method.getDescriptor().endsWith(")V"));
    }
}
