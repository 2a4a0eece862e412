// A worker for `fencepost test`. Replace the lock with your own, and keep the lines that print.

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.UUID;

final class Worker {
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Lock job = new Lock(Integer.parseInt(setting("PORTS").split(",")[0]), number("LEASE_MS"));
        int store = Integer.parseInt(setting("DATA_PORT"));
        for (int round = 0; round < number("ROUNDS"); round++) {
            if (round > 0) {
                Thread.sleep(number("REST_MS"));
            }
            job.acquire();
            // With a fencing token, System.out.println("hold " + token).
            System.out.println("hold");
            String value = call(store, "GET", "data");
            Thread.sleep(number("WORK_MS"));
            // If your library can report a lost lock, print "drop" as soon as it does, and skip the write.
            call(store, "SET", "data", value.concat(setting("NAME")));
            System.out.println("drop");
            job.release();
        }
        // A service lives on, and so does whatever its library has left running.
        Thread.sleep(number("LINGER_MS"));
        System.exit(0);
    }

    static final class Lock {
        private static final String RELEASE =
                "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";

        private final int port;
        private final long leaseMs;
        private String owner;

        Lock(int port, long leaseMs) {
            this.port = port;
            this.leaseMs = leaseMs;
        }

        void acquire() throws InterruptedException {
            owner = UUID.randomUUID().toString();
            while (true) {
                long asked = System.nanoTime();
                try {
                    String reply = call(port, "SET", "job", owner, "NX", "PX", Long.toString(leaseMs));
                    // A reply that comes late may be for a lease that has ended.
                    if (reply.equals("OK") && (System.nanoTime() - asked) / 1_000_000 < leaseMs / 2) {
                        return;
                    }
                } catch (IOException error) {
                    System.err.println("acquire failed: " + error.getMessage());
                }
                Thread.sleep(leaseMs / 8);
            }
        }

        void release() {
            try {
                call(port, "EVAL", RELEASE, "1", "job", owner);
            } catch (IOException error) {
                System.err.println("release failed: " + error.getMessage());
            }
        }
    }

    /** Sends Redis a command whose answer is one line. A missing value is empty. */
    static String call(int port, String... words) throws IOException {
        StringBuilder request = new StringBuilder("*").append(words.length).append("\r\n");
        for (String word : words) {
            request.append('$').append(word.getBytes(UTF_8).length).append("\r\n").append(word).append("\r\n");
        }
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream().write(request.toString().getBytes(UTF_8));
            BufferedReader reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            String line = reader.readLine();
            if (line == null || line.startsWith("-")) {
                throw new IOException(line == null ? "connection closed" : line);
            }
            if (line.equals("$-1")) {
                return "";
            }
            return line.startsWith("$") ? reader.readLine() : line.substring(1);
        }
    }

    static String setting(String name) {
        return System.getenv("FENCEPOST_".concat(name));
    }

    static long number(String name) {
        return Long.parseLong(setting(name));
    }
}
