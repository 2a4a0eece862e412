import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The part of the worker contract that is the same for every library. */
final class Job {
    static final String HOST = "127.0.0.1";
    static final String NAME = System.getenv("FENCEPOST_NAME");
    static final String SERVER = HOST + ":" + number("PORTS");
    static final int LEASE_MS = number("LEASE_MS");

    private static CountDownLatch holding = new CountDownLatch(0);

    interface Round {
        void run() throws Exception;
    }

    /** Uses the lock in each round, and lives on, as a service does after an error too. */
    static void serve(Round useLock) throws InterruptedException {
        for (int round = 0; round < number("ROUNDS"); round++) {
            if (round > 0) {
                Thread.sleep(number("REST_MS"));
            }
            try {
                useLock.run();
            } catch (Exception error) {
                error.printStackTrace();
            }
        }
        Thread.sleep(number("LINGER_MS"));
        System.exit(0);
    }

    /** Acts as holder. {@code isHeld} is asked just before the write. */
    static void run(BooleanSupplier isHeld) throws IOException, InterruptedException {
        synchronized (Job.class) {
            holding = new CountDownLatch(1);
            System.out.println("hold");
        }
        try {
            String value = store("GET data");
            if (!holding.await(number("WORK_MS"), TimeUnit.MILLISECONDS) && isHeld.getAsBoolean()) {
                store("SET data " + value + NAME);
            }
        } finally {
            drop();
        }
    }

    /** Stops acting as holder. Any thread may call it. */
    static synchronized void drop() {
        if (holding.getCount() > 0) {
            System.out.println("drop");
            holding.countDown();
        }
    }

    static int number(String name) {
        return Integer.parseInt(System.getenv("FENCEPOST_" + name));
    }

    private static String store(String command) throws IOException {
        try (Socket socket = new Socket(HOST, number("DATA_PORT"))) {
            socket.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
            BufferedReader reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            String line = reply.readLine();
            return line.startsWith("$") && !line.equals("$-1") ? reply.readLine() : "";
        }
    }
}
