import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;

/** Curator's read-write lock. A turns its write lock into a read lock, while the others wait to write. */
final class CuratorDowngrade {
    public static void main(String[] arguments) throws Exception {
        FencepostJob job = new FencepostJob();
        InterProcessReadWriteLock lock = new InterProcessReadWriteLock(CuratorMutex.connect(job), "/job");
        if (!job.name.equals("A")) {
            job.serve(() -> {
                Thread.sleep(job.leaseMs / 20);
                lock.writeLock().acquire();
                try {
                    job.run();
                } finally {
                    lock.writeLock().release();
                }
            });
            return;
        }
        lock.writeLock().acquire();
        Thread.sleep(job.leaseMs / 10);
        lock.readLock().acquire();
        lock.writeLock().release();
        System.out.println("hold shared");
        Thread.sleep(FencepostJob.number("WORK_MS"));
        System.out.println("drop");
        lock.readLock().release();
        Thread.sleep(FencepostJob.number("LINGER_MS"));
        System.exit(0);
    }
}
