package org.quorate.spring;

import io.micrometer.core.instrument.MeterRegistry;
import org.quorate.ClusterManager;
import org.quorate.micrometer.ClusterMetrics;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** The node's metrics. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(MeterRegistry.class)
final class MetricsConfiguration {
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
