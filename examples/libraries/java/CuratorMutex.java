import java.security.Security;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;

/** Curator's InterProcessMutex. The worker stops at SUSPENDED or LOST, unless it has the argument ignore-loss. */
final class CuratorMutex {
    static CuratorFramework connect(FencepostJob job) throws InterruptedException {
        // Ends the list of providers before that of TLS, which ZooKeeper's client would load at each start.
        Security.setProperty("security.provider.2", "");
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(job.server)
                .sessionTimeoutMs(job.leaseMs)
                .connectionTimeoutMs(job.leaseMs)
                .retryPolicy(new RetryForever(job.leaseMs / 4))
                // Its request would race with the worker's first.
                .ensembleTracker(false)
                .build();
        client.start();
        client.blockUntilConnected();
        return client;
    }

    public static void main(String[] arguments) throws InterruptedException {
        FencepostJob job = new FencepostJob();
        CuratorFramework client = connect(job);
        boolean ignoresLoss = List.of(arguments).contains("ignore-loss");
        client.getConnectionStateListenable().addListener((source, state) -> {
            if (!ignoresLoss && !state.isConnected()) {
                job.drop();
            }
        });
        InterProcessMutex lock = new InterProcessMutex(client, "/job");
        job.serve(() -> {
            lock.acquire();
            try {
                job.run(() -> ignoresLoss || client.getZookeeperClient().isConnected());
            } finally {
                lock.release();
            }
        });
    }
}
