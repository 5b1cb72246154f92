package io.distributedlock.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.beans.factory.annotation.Qualifier;

/**
 * Selects the client that locks use, if the application has several: a Lettuce or Redisson client, a Redis connection
 * factory, a {@code CuratorFramework}, a jetcd {@code Client}, a {@code MongoClient}, or a {@code DataSource}. Put it
 * on the bean method or the bean's class.
 */
@Target({ElementType.METHOD, ElementType.TYPE, ElementType.FIELD, ElementType.PARAMETER})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Qualifier
public @interface LockClient {}
