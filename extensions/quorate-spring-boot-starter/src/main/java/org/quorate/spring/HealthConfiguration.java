package org.quorate.spring;

import org.quorate.ClusterManager;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Availability, and the health indicator, whose interface has another package in Boot 3 than in Boot 4. */
@Configuration(proxyBeanMethods = false)
final class HealthConfiguration {
    private static final String IS_INDICATOR_ENABLED =
            "${management.health.quorate.enabled:${management.health.defaults.enabled:true}}";

    @Bean
    NodeHealth quorateNodeHealth(ClusterManager node, QuorateProperties properties) {
        return new NodeHealth(node, properties.health().requireQuorum());
    }

    @Bean
    @Lazy(false)
    NodeAvailability quorateAvailability(NodeHealth health, ApplicationEventPublisher events) {
        return new NodeAvailability(health, events);
    }

    /** Boot accepts traffic at the end of its start. No probe may see that before {@link NodeAvailability} revokes it. */
    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    ApplicationAvailabilityBean applicationAvailability(ObjectProvider<NodeHealth> health) {
        return new ApplicationAvailabilityBean() {
            @Override
            public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
                if (event.getState() != ReadinessState.ACCEPTING_TRAFFIC
                        || health.getObject().acceptsTraffic()) super.onApplicationEvent(event);
            }
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
    @ConditionalOnExpression(IS_INDICATOR_ENABLED)
    static final class Boot3 {
        @Bean
        @ConditionalOnMissingBean(name = "quorateHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator quorateHealthIndicator(NodeHealth health) {
            return () -> {
                NodeHealth.Report report = health.report();
                return org.springframework.boot.actuate.health.Health.status(report.status())
                        .withDetails(report.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    @ConditionalOnExpression(IS_INDICATOR_ENABLED)
    static final class Boot4 {
        @Bean
        @ConditionalOnMissingBean(name = "quorateHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator quorateHealthIndicator(NodeHealth health) {
            return () -> {
                NodeHealth.Report report = health.report();
                return org.springframework.boot.health.contributor.Health.status(report.status())
                        .withDetails(report.details())
                        .build();
            };
        }
    }
}
