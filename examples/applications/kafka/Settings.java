import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;

/** What the programs' clients have in common. */
final class Settings {
    static final String TOPIC = "payments";

    static Map<String, Object> with(Map<String, Object> own) {
        Map<String, Object> all = new HashMap<>(own);
        all.put("bootstrap.servers", System.getenv("KAFKA_URL"));
        all.put("client.id", "shop");
        all.put("enable.metrics.push", false);
        all.put("metric.reporters", "");
        return all;
    }

    static KafkaProducer<String, String> producer(Map<String, Object> own) {
        return new KafkaProducer<>(with(own), new StringSerializer(), new StringSerializer());
    }
}
