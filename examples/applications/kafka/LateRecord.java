import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;

/**
 * Commits one record. After a failure it aborts, notes that record in a file, and tries another in a new transaction.
 * With the argument `waits`, it waits for the record's acknowledgement before it begins to commit.
 */
final class LateRecord {
    private static final int LINGER_MS = 3000;
    private static final int TIMEOUT_MS = 5000;

    public static void main(String[] arguments) throws InterruptedException, IOException {
        String name = System.getenv("HOSTNAME");
        // A record lingers in an open transaction. Its delivery times out with its first request, so it is never retried.
        var producer = Settings.producer(Map.of("transactional.id", name, "linger.ms", LINGER_MS,
                "request.timeout.ms", TIMEOUT_MS, "delivery.timeout.ms", LINGER_MS + TIMEOUT_MS + 1));
        producer.initTransactions();
        for (int attempt = 1; !commit(producer, name + "-" + attempt, arguments.length > 0); attempt++) {
            producer.abortTransaction();
            Path aborted = Path.of(System.getenv("FENCEPOST_DIR"), "aborted");
            Files.writeString(aborted, name + "-" + attempt + "\n", StandardOpenOption.APPEND);
        }
        Thread.sleep(Long.MAX_VALUE);
    }

    private static boolean commit(KafkaProducer<String, String> producer, String value, boolean waits)
            throws InterruptedException {
        try {
            producer.beginTransaction();
            var acknowledgement = producer.send(new ProducerRecord<>(Settings.TOPIC, value));
            if (waits) {
                acknowledgement.get();
            } else {
                Thread.sleep(LINGER_MS + 1);
            }
            producer.commitTransaction();
            return true;
        } catch (ExecutionException | KafkaException error) {
            System.err.println(error);
            if (waits) {
                // The client's sender thread reports the failure before it decides to raise the epoch at the next abort.
                Thread.sleep(10);
            }
            return false;
        }
    }
}
