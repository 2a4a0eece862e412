import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** Redisson's RLock, which its watchdog renews. */
final class RedissonLock {
    public static void main(String[] arguments) throws InterruptedException {
        FencepostJob job = new FencepostJob();
        Config config = new Config().setLockWatchdogTimeout(job.leaseMs);
        // Fewer threads, connections and classes make each run faster.
        config.setThreads(1).setNettyThreads(1).setCodec(StringCodec.INSTANCE);
        config.useSingleServer().setAddress("redis://" + job.server).setConnectionMinimumIdleSize(1);
        RLock lock = Redisson.create(config).getLock("job");
        job.serve(() -> {
            lock.lockInterruptibly();
            try {
                job.run(lock::isHeldByCurrentThread);
            } finally {
                lock.unlock();
            }
        });
    }
}
