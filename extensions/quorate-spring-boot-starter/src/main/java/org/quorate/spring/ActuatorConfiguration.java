package org.quorate.spring;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.ClusterManager;
import org.quorate.micrometer.ClusterMetrics;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** The node's metrics, and what the endpoints must not show. */
@Configuration(proxyBeanMethods = false)
final class ActuatorConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static final class Metrics {
        /** Boot binds such beans to its registries, if it manages them. */
        @Bean
        @Lazy(false)
        @ConditionalOnBean(MeterRegistry.class)
        @ConditionalOnMissingBean
        ClusterMetrics quorateMetrics(ClusterManager node, BeanFactory beans) {
            ClusterMetrics metrics = new ClusterMetrics(node);
            if (!beans.containsBean("meterRegistryPostProcessor"))
                beans.getBeanProvider(MeterRegistry.class).ifUnique(metrics::bindTo);
            return metrics;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(SanitizingFunction.class)
    static final class Secrets {
        private static final Pattern NAMES =
                Pattern.compile("(?i).*quorate[._](secret|also[-._]?accept|console[._]password)");

        /**
         * Hides the secrets even where values are shown: under their own names, and wherever else they stand, such as
         * in the variable behind a placeholder or in the command line.
         */
        @Bean
        SanitizingFunction quorateSecrets(QuorateProperties properties) {
            List<String> secrets = Stream.of(
                            properties.secret(),
                            properties.alsoAccept(),
                            properties.console().password())
                    .map(String::strip)
                    .filter(each -> !each.isEmpty())
                    .toList();
            return data -> NAMES.matcher(String.valueOf(data.getKey())).matches()
                            || secrets.stream().anyMatch(String.valueOf(data.getValue())::contains)
                    ? data.withSanitizedValue()
                    : data;
        }
    }
}
