import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;

/** Curator's InterProcessMutex. The worker stops at SUSPENDED or LOST, unless it has the argument ignore-loss. */
final class CuratorMutex {
    static CuratorFramework connect() throws InterruptedException {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(Job.SERVER)
                .sessionTimeoutMs(Job.LEASE_MS)
                .connectionTimeoutMs(Job.LEASE_MS)
                .retryPolicy(new RetryForever(Job.LEASE_MS / 4))
                // Its request would race with the worker's first.
                .ensembleTracker(false)
                .build();
        client.start();
        client.blockUntilConnected();
        return client;
    }

    public static void main(String[] arguments) throws InterruptedException {
        CuratorFramework client = connect();
        boolean ignoresLoss = List.of(arguments).contains("ignore-loss");
        client.getConnectionStateListenable().addListener((source, state) -> {
            if (!ignoresLoss && !state.isConnected()) {
                Job.drop();
            }
        });
        InterProcessMutex lock = new InterProcessMutex(client, "/job");
        Job.serve(() -> {
            lock.acquire();
            try {
                Job.run(() -> ignoresLoss || client.getZookeeperClient().isConnected());
            } finally {
                lock.release();
            }
        });
    }
}
