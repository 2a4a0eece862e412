import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor.TaskWithResult;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** A worker that runs its task through ShedLock's executor, which is the class that logs. */
final class ShedLockTask {
    public static void main(String[] arguments) throws Throwable {
        System.setProperty("org.slf4j.simpleLogger.log.net.javacrumbs.shedlock", "debug");
        System.setProperty("org.slf4j.simpleLogger.showDateTime", "true");
        System.setProperty("org.slf4j.simpleLogger.dateTimeFormat", "yyyy-MM-dd HH:mm:ss.SSS");
        var source = new PGSimpleDataSource();
        source.setUrl("jdbc:postgresql://127.0.0.1:" + setting("PORTS")
                + "/postgres?user=postgres&sslmode=disable&gssEncMode=disable&assumeMinServerVersion=10");
        var database = new JdbcTemplate(source);
        database.execute("select pg_advisory_xact_lock(1); create table if not exists shedlock "
                + "(name text primary key, lock_until timestamp, locked_at timestamp, locked_by text)");
        var executor = new DefaultLockingTaskExecutor(new JdbcTemplateLockProvider(database));
        TaskWithResult<Void> task = () -> {
            System.out.println("hold");
            database.execute("select 'work'");
            Thread.sleep(setting("WORK_MS"));
            System.out.println("drop");
            return null;
        };
        Duration lease = Duration.ofMillis(setting("LEASE_MS"));
        while (!executor.executeWithLock(task, new LockConfiguration(Instant.now(), "job", lease, Duration.ZERO)).wasExecuted()) {
            Thread.sleep(lease.toMillis() / 4);
        }
        Thread.sleep(setting("LINGER_MS"));
    }

    private static int setting(String name) {
        return Integer.parseInt(System.getenv("FENCEPOST_" + name));
    }
}
