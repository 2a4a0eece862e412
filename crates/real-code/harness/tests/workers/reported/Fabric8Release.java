import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.time.Duration;

/** The leader election of fabric8, which releases the Lease when it is cancelled. */
final class Fabric8Release {
    public static void main(String[] arguments) throws InterruptedException {
        var job = new FencepostJob();
        var client = new KubernetesClientBuilder().build();
        var lease = Duration.ofMillis(job.leaseMs);
        var config = new LeaderElectionConfigBuilder().withName("job").withReleaseOnCancel(true)
                .withLock(new LeaseLock("default", "job", job.name)).withLeaseDuration(lease)
                .withRenewDeadline(lease.multipliedBy(2).dividedBy(3)).withRetryPeriod(lease.dividedBy(8))
                .withLeaderCallbacks(new LeaderCallbacks(job::elected, job::drop, name -> {})).build();
        job.serve(() -> {
            var election = client.leaderElector().withConfig(config).build().start();
            try {
                job.lead();
            } finally {
                election.cancel(true);
            }
        });
    }
}
