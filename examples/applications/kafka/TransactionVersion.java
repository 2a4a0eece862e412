import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;

/** Lowers the cluster's transaction version from 2 to the argument. */
final class TransactionVersion {
    public static void main(String[] arguments) throws ExecutionException, InterruptedException {
        var update = new FeatureUpdate(Short.parseShort(arguments[0]), FeatureUpdate.UpgradeType.SAFE_DOWNGRADE);
        try (Admin admin = Admin.create(Settings.with(Map.of()))) {
            admin.updateFeatures(Map.of("transaction.version", update), new UpdateFeaturesOptions()).all().get();
        }
    }
}
