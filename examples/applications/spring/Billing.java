package shop;

import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Debits each pending charge once. The property {@code billing.version} selects a version. */
@Component
public class Billing {
    enum Version {
        /** Wrong: relies on the lock alone. */
        PLAIN,
        /** Correct: debits a charge only if its own UPDATE has marked it. */
        GUARD
    }

    private final JdbcTemplate db;
    private final String debit;

    Billing(JdbcTemplate db, @Value("${billing.version}") Version version) {
        String condition = version == Version.GUARD ? "id = ? AND NOT billed" : "id = ?";
        this.db = db;
        this.debit = "WITH charge AS (UPDATE charges SET billed = true WHERE " + condition + " RETURNING amount) "
            + "UPDATE accounts SET balance = balance - amount FROM charge";
    }

    @Scheduled(fixedDelay = 60_000)
    @SchedulerLock(name = "billing")
    public void run() {
        for (int id : db.queryForList("SELECT id FROM charges WHERE NOT billed ORDER BY id", Integer.class)) {
            db.update(debit, id);
        }
    }
}
