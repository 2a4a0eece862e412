import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;

/** Deletes all topics of the broker at an address, and with them all transactions and groups. */
final class EmptyBroker {
    public static void main(String[] arguments) throws ExecutionException, InterruptedException {
        Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0], "metric.reporters", ""));
        admin.deleteTopics(admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get()).all().get();
        // Starts the transaction coordinator. Otherwise the first producer would have to retry a varying number of times.
        admin.fenceProducers(List.of("unused")).all().get();
        System.exit(0);
    }
}
