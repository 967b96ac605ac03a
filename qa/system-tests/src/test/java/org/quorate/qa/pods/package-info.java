/** Replicas on hosts that behave like the pods of Kubernetes, with the settings of {@code examples/deploy}. */
package org.quorate.qa.pods;
