package io.distributedlock.alone;

import org.springframework.beans.factory.annotation.Autowired;

/** A bean whose methods are jobs. They have no parameter, so they look up their work. */
public abstract class JobBean {

    public static final String NIGHTLY = "0 0 2 * * *";

    @Autowired
    private Application application;

    protected Work work(String method) {
        return application.jobs.get(method);
    }
}
