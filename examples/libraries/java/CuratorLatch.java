import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;

/** Curator's LeaderLatch: an election by callbacks. */
final class CuratorLatch {
    public static void main(String[] arguments) throws InterruptedException {
        FencepostJob job = new FencepostJob();
        CuratorFramework client = CuratorMutex.connect(job);
        job.serve(() -> {
            try (LeaderLatch latch = new LeaderLatch(client, "/job")) {
                latch.addListener(new LeaderLatchListener() {
                    @Override
                    public void isLeader() {
                        job.elected();
                    }

                    @Override
                    public void notLeader() {
                        job.drop();
                    }
                });
                latch.start();
                job.lead();
            }
        });
    }
}
