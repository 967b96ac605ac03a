package org.quorate.examples.console;

/**
 * The former name of {@link org.quorate.console.Role}.
 *
 * @deprecated use that class, which is in another artifact
 */
@Deprecated
public enum Role {
    VIEWER,
    ADMIN
}
