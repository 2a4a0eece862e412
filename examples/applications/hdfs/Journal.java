import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.qjournal.client.QuorumJournalManager;
import org.apache.hadoop.hdfs.server.namenode.EditLogInputStream;
import org.apache.hadoop.hdfs.server.protocol.NamespaceInfo;
import org.apache.log4j.Level;
import org.apache.log4j.Logger;

/** The journal on three nodes. As a program, `format` empties it, and `length` prints how many edits it has kept. */
final class Journal implements AutoCloseable {
    private static final NamespaceInfo NAMESPACE = new NamespaceInfo(1, "cluster", "pool", 0);
    final QuorumJournalManager manager;

    Journal() throws IOException {
        Logger.getRootLogger().setLevel(Level.OFF);
        String nodes = String.join(";", System.getenv("NODE1_URL"), System.getenv("NODE2_URL"), System.getenv("NODE3_URL"));
        manager = new QuorumJournalManager(new Configuration(false), URI.create("qjournal://" + nodes + "/shop"), NAMESPACE);
    }

    /** Does what a NameNode does to become active: takes a new epoch, and completes the last segment. Returns the last edit's id. */
    long takeOver() throws IOException {
        manager.recoverUnfinalizedSegments();
        List<EditLogInputStream> segments = new ArrayList<>();
        manager.selectInputStreams(segments, 1, false);
        return segments.stream().mapToLong(EditLogInputStream::getLastTxId).max().orElse(0);
    }

    @Override
    public void close() throws IOException {
        manager.close();
    }

    public static void main(String[] arguments) throws IOException {
        Journal journal = new Journal();
        if (arguments[0].equals("format")) {
            journal.manager.format(NAMESPACE, true);
        } else {
            System.out.println(journal.takeOver());
        }
        System.exit(0);
    }
}
