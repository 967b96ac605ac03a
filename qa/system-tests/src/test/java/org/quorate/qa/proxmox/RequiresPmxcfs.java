package org.quorate.qa.proxmox;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.quorate.interop.RequiresCorosync;

/**
 * Marks a test class that runs against the real pmxcfs. Debian has no package of it, so the class is skipped without the
 * property {@code pmxcfs}, even with {@code QUORATE_INTEROP=required}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("slow")
@EnabledIfSystemProperty(named = "pmxcfs", matches = ".+", disabledReason = "needs -Dpmxcfs=PROGRAM")
@RequiresCorosync
@interface RequiresPmxcfs {}
