package org.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a scheduled method on one instance of the application, instead of on each.
 *
 * <pre>
 * &#64;Scheduled(cron = "0 0 2 * * *")
 * &#64;RunOnce("invoices")
 * void sendInvoices() { ... }
 * </pre>
 *
 * <p><b>At most once.</b> Each instant of a {@code cron} runs at most once, however the clocks differ. Runs with a
 * {@code fixedRate} or {@code fixedDelay} are at least 90 % of the interval apart, by the clocks of the instances. A run
 * that fails, or whose instance dies, is not repeated. An instance without quorum runs nothing. A {@linkplain
 * org.quorate.Formation#disposable disposable} cluster that is lost forgets its last runs.
 *
 * <p><b>One at a time.</b> A run holds a lock of the cluster, and ticks are skipped meanwhile. If its instance is cut
 * off or closed, the thread is interrupted before another instance may start. So runs do not overlap if the method
 * stops when it is interrupted. {@link RunOnceContext} has the lease, for its fencing token.
 *
 * <p>The method needs one or more {@code Scheduled} that repeat, and has to finish its work before it returns. Neither
 * it nor its class may be final, and it may be neither private nor static. Otherwise the application fails to start.
 * A call by another bean counts as a tick: if it is skipped, it returns null or zero. If its {@code cron} is {@code "-"},
 * a call runs it, under the lock. {@link RunOnceJobs} runs a job on demand, or with a schedule that is not constant. A call from within the same bean is not
 * intercepted, and always runs. With {@code quorate.enabled=false},
 * the annotation has no effect.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface RunOnce {
    /**
     * Returns the job's name in the cluster: up to 255 bytes of UTF-8 without slashes and control characters. It may
     * contain placeholders. The default is {@code BEAN.METHOD}; then both versions run while an update renames either.
     */
    String value() default "";
}
