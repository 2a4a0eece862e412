import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** Redisson's RLock, which its watchdog renews. */
final class RedissonLock {
    public static void main(String[] arguments) throws InterruptedException {
        Config config = new Config().setLockWatchdogTimeout(Job.LEASE_MS);
        // Fewer threads, connections and classes make each run faster.
        config.setThreads(1).setNettyThreads(1).setCodec(StringCodec.INSTANCE);
        config.useSingleServer().setAddress("redis://" + Job.SERVER).setConnectionMinimumIdleSize(1);
        RLock lock = Redisson.create(config).getLock("job");
        Job.serve(() -> {
            lock.lock();
            try {
                Job.run(lock::isHeldByCurrentThread);
            } finally {
                lock.unlock();
            }
        });
    }
}
