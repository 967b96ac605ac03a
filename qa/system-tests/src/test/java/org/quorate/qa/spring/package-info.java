/** Spring Boot applications, built by Maven as a user builds them, and run from their jars. */
package org.quorate.qa.spring;
