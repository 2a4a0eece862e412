import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.hadoop.hdfs.server.namenode.EditLogOutputStream;
import org.apache.hadoop.hdfs.server.namenode.FSEditLogOp;
import org.apache.hadoop.hdfs.server.namenode.FSEditLogOpCodes;
import org.apache.hadoop.hdfs.server.namenode.NameNodeLayoutVersion;

/**
 * Under a lease in Redis, takes over the journal, appends one edit, and acknowledges its id in a file.
 * With the argument `ignore-refusal`, it acknowledges an edit that the nodes have refused.
 */
final class Writer {
    private static final String SET = "*6 $3 SET $6 writer $1 1 $2 NX $2 EX $1 3 ".replace(" ", "\r\n");

    public static void main(String[] arguments) throws InterruptedException {
        boolean isDone = false;
        // It stays up after its work, as a service would.
        while (true) {
            try {
                if (!isDone && takeLease()) {
                    append(arguments.length > 0);
                    isDone = true;
                }
            } catch (IOException error) {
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

    private static void append(boolean ignoresRefusal) throws IOException {
        try (Journal journal = new Journal()) {
            long id = journal.takeOver() + 1;
            try {
                EditLogOutputStream segment = journal.manager.startLogSegment(id, NameNodeLayoutVersion.CURRENT_LAYOUT_VERSION);
                FSEditLogOp edit = new FSEditLogOp.OpInstanceCache().get(FSEditLogOpCodes.OP_START_LOG_SEGMENT);
                edit.setTransactionId(id);
                segment.write(edit);
                segment.setReadyToFlush();
                segment.flush();
            } catch (IOException refusal) {
                if (!ignoresRefusal) {
                    throw refusal;
                }
            }
            Path acknowledged = Path.of(System.getenv("FENCEPOST_DIR"), "acknowledged");
            Files.writeString(acknowledged, id + "\n", StandardOpenOption.APPEND);
        }
    }
}
