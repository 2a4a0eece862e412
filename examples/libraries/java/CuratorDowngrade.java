import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;

/** Curator's read-write lock. A turns its write lock into a read lock, while the others wait to write. */
final class CuratorDowngrade {
    public static void main(String[] arguments) throws InterruptedException {
        InterProcessReadWriteLock lock = new InterProcessReadWriteLock(CuratorMutex.connect(), "/job");
        Job.serve(() -> {
            if (!Job.NAME.equals("A")) {
                Thread.sleep(Job.LEASE_MS / 20);
                lock.writeLock().acquire();
                Job.run(() -> true);
                lock.writeLock().release();
                return;
            }
            lock.writeLock().acquire();
            Thread.sleep(Job.LEASE_MS / 10);
            lock.readLock().acquire();
            lock.writeLock().release();
            System.out.println("hold shared");
            Thread.sleep(Job.number("WORK_MS"));
            System.out.println("drop");
            lock.readLock().release();
        });
    }
}
