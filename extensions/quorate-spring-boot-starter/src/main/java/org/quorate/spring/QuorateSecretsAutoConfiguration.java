package org.quorate.spring;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Hides the secrets in the actuator's endpoints, even where values are shown and if {@code quorate.enabled} is false.
 *
 * <p>Applications use only the name of this class, to order or exclude it.
 */
@AutoConfiguration
@ConditionalOnClass(SanitizingFunction.class)
@Conditional(QuorateSecretsAutoConfiguration.HasSecret.class)
public final class QuorateSecretsAutoConfiguration {
    private static final Pattern NAMES =
            Pattern.compile("(?i).*quorate[._](secret|also[-._]?accept|console[._]password)");

    QuorateSecretsAutoConfiguration() {}

    /** A secret also stands under other names, such as in the variable behind a placeholder or in the command line. */
    @Bean
    SanitizingFunction quorateSecrets(Environment environment) {
        List<String> secrets = HasSecret.secrets(environment);
        return data -> NAMES.matcher(String.valueOf(data.getKey())).matches()
                        || secrets.stream().anyMatch(String.valueOf(data.getValue())::contains)
                ? data.withSanitizedValue()
                : data;
    }

    static final class HasSecret implements Condition {
        static List<String> secrets(Environment environment) {
            Binder binder = Binder.get(environment);
            return Stream.of("quorate.secret", "quorate.also-accept", "quorate.console.password")
                    .map(name -> binder.bind(name, String.class).orElse("").strip())
                    .filter(each -> !each.isEmpty())
                    .toList();
        }

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            // AOT processing fixes this condition before the secret is known
            return SpringProperties.getFlag("spring.aot.processing")
                    || !secrets(context.getEnvironment()).isEmpty();
        }
    }
}
