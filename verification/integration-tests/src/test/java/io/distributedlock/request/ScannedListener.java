package io.distributedlock.request;

import io.distributedlock.LockManager;
import jakarta.servlet.ServletRequestEvent;
import jakarta.servlet.ServletRequestListener;
import jakarta.servlet.annotation.WebListener;
import org.springframework.web.context.support.WebApplicationContextUtils;

/** Holds a lock for the whole request. The container creates this listener. */
@WebListener
public class ScannedListener implements ServletRequestListener {

    private final String name;

    public ScannedListener() {
        this("scanned-listener");
    }

    ScannedListener(String name) {
        this.name = name;
    }

    @Override
    public void requestInitialized(ServletRequestEvent event) {
        if (isBlocking(event)) {
            locks(event).asLock(name).lock();
        }
    }

    @Override
    public void requestDestroyed(ServletRequestEvent event) {
        if (isBlocking(event)) {
            locks(event).asLock(name).unlock();
        }
    }

    /** An asynchronous request may end on another thread, which could not unlock. */
    private static boolean isBlocking(ServletRequestEvent event) {
        return event.getServletRequest().getParameter("async") == null;
    }

    private static LockManager locks(ServletRequestEvent event) {
        return WebApplicationContextUtils.getRequiredWebApplicationContext(event.getServletContext())
                .getBean(LockManager.class);
    }
}
