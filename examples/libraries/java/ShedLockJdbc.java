import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** ShedLock's row in PostgreSQL. With the argument db-time, it uses the database's clock. */
final class ShedLockJdbc {
    private static final String TABLE = "select pg_advisory_xact_lock(1); create table if not exists shedlock "
            + "(name text primary key, lock_until timestamp, locked_at timestamp, locked_by text)";

    public static void main(String[] arguments) throws InterruptedException, SQLException {
        FencepostJob job = new FencepostJob();
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl("jdbc:postgresql://" + job.server
                + "/postgres?user=postgres&sslmode=disable&gssEncMode=disable&assumeMinServerVersion=10");
        try (Connection connection = database.getConnection()) {
            connection.createStatement().execute(TABLE);
        }
        // The default owner is the name of the host, which the workers share.
        var settings = JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(new JdbcTemplate(database))
                .withLockedByValue(job.name);
        if (List.of(arguments).contains("db-time")) {
            settings.usingDbTime();
        }
        LockProvider provider = new JdbcTemplateLockProvider(settings.build());
        Duration lease = Duration.ofMillis(job.leaseMs);
        job.serve(() -> {
            Optional<SimpleLock> lock = provider.lock(new LockConfiguration(Instant.now(), "job", lease, Duration.ZERO));
            if (lock.isPresent()) {
                try {
                    job.run();
                } finally {
                    lock.get().unlock();
                }
            }
        });
    }
}
