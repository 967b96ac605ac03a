package com.example.core;

import java.nio.file.Path;
import java.util.List;
import org.quorate.ClusterManager;
import org.quorate.Formation;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Creates a node without the starter. Writes an entry, and prints those of all three instances. */
@SpringBootApplication
public class CoreApplication {
    @Bean
    ClusterManager node() {
        return ClusterManager.builder()
                .dataDir(Path.of(System.getenv("CLUSTER_DATA_DIR")))
                .formation(Formation.of("core")
                        .seeds(System.getenv("CLUSTER_SEEDS"))
                        .size(3)
                        .secret(System.getenv("CLUSTER_SECRET").toCharArray()))
                .start();
    }

    public static void main(String[] args) throws InterruptedException {
        ClusterManager node = SpringApplication.run(CoreApplication.class, args).getBean(ClusterManager.class);
        while (!node.readiness().isReady()) Thread.sleep(50);
        String self = System.getenv("HOSTNAME");
        // A write fails if the members change at that moment.
        while (node.store()
                        .put(self, "from " + self)
                        .handle((done, failure) -> failure)
                        .join()
                != null) Thread.sleep(50);
        for (String name : List.of("app-0", "app-1", "app-2")) {
            while (node.store().get(name).isEmpty()) Thread.sleep(50);
            System.out.println("read: " + node.store().get(name).orElseThrow().text());
        }
        Thread.currentThread().join();
    }
}
