// A worker for `fencepost test`. Replace the lock with your own.

import java.util.UUID;

final class Worker {
    private static final String RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";

    public static void main(String[] arguments) throws InterruptedException {
        FencepostJob job = new FencepostJob();
        job.isTaken = error -> false; // Whether an exception of your library says that the lock is taken.
        int port = job.ports.get(0);
        job.serve(() -> {
            String owner = UUID.randomUUID().toString();
            long asked = System.nanoTime();
            if (FencepostJob.callRedis(port, "SET", "job", owner, "NX", "PX", String.valueOf(job.leaseMs)).equals("OK")) {
                try {
                    // If your library renews the lock, use job.run(), and let it call job.drop() when the lock is lost.
                    job.runUntil(asked + job.leaseMs * 900_000L);
                } finally {
                    FencepostJob.callRedis(port, "EVAL", RELEASE, "1", "job", owner);
                }
            }
        });
    }
}
