import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** Redisson's tryLock, which in 3.16.2 goes on after an interrupt, and starts the watchdog. */
final class RedissonInterrupt {
    public static void main(String[] arguments) throws InterruptedException {
        FencepostJob job = new FencepostJob();
        Config config = new Config().setLockWatchdogTimeout(job.leaseMs);
        config.setThreads(1).setNettyThreads(1).setCodec(StringCodec.INSTANCE);
        config.useSingleServer().setAddress("redis://" + job.server).setConnectionMinimumIdleSize(1);
        RLock lock = Redisson.create(config).getLock("job");
        job.serve(() -> {
            if (lock.tryLock()) {
                try {
                    job.run(lock::isHeldByCurrentThread);
                } finally {
                    lock.unlock();
                }
            }
        });
    }
}
