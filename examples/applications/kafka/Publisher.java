import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Under a lease in Redis, commits one payment unless the topic has it. The argument is the transactional id. */
final class Publisher {
    private static final String SET = "*6 $3 SET $9 publisher $1 1 $2 NX $2 EX $1 3 ".replace(" ", "\r\n");

    public static void main(String[] arguments) throws InterruptedException {
        boolean isDone = false;
        // It stays up after its work, as a service would.
        while (true) {
            try {
                if (!isDone && takeLease()) {
                    publish(arguments[0]);
                    isDone = true;
                }
            } catch (IOException | KafkaException error) {
                System.err.println(error);
            }
            Thread.sleep(2000);
        }
    }

    private static boolean takeLease() throws IOException {
        try (Socket redis = new Socket(System.getenv("REDIS_HOST"), Integer.parseInt(System.getenv("REDIS_PORT")))) {
            redis.getOutputStream().write(SET.getBytes(StandardCharsets.UTF_8));
            var reply = new BufferedReader(new InputStreamReader(redis.getInputStream(), StandardCharsets.UTF_8));
            return "+OK".equals(reply.readLine());
        }
    }

    private static void publish(String id) {
        try (var producer = Settings.producer(Map.of("transactional.id", id))) {
            // Raises the epoch of this id, and ends its open transaction. So the fence comes before the read.
            producer.initTransactions();
            if (!isPublished()) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(Settings.TOPIC, "payment-1"));
                producer.commitTransaction();
            }
        }
    }

    private static boolean isPublished() {
        var settings = Settings.with(Map.of("isolation.level", "read_committed"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            TopicPartition partition = new TopicPartition(Settings.TOPIC, 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                if (!consumer.poll(Duration.ofMillis(500)).isEmpty()) {
                    return true;
                }
            }
            return false;
        }
    }
}
