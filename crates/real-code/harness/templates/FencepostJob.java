// The worker contract of `fencepost test`: rounds, retries, the work, a lost lock, cancellation and shutdown.

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Appends the worker's name to the data under the lock. For another store, override read and write. */
class FencepostJob implements Cloneable {
    static final String HOST = "127.0.0.1";
    private static final String FENCE =
            "if tonumber(redis.call('GET', 'fence') or 0) > tonumber(ARGV[1]) then return {err = 'stale token'} end "
                    + "redis.call('SET', 'fence', ARGV[1]) return redis.call(unpack(ARGV, 2))";

    interface Action {
        void run() throws Exception;
    }

    interface ThreadAction {
        void run(FencepostJob job) throws Exception;
    }

    final String name = setting("NAME");
    final List<Integer> ports = new ArrayList<>();
    /** The host and port of the first lock server. */
    final String server;
    final int dataPort = number("DATA_PORT");
    final int leaseMs = number("LEASE_MS");
    /** The fencing token of the next run, if any. The store refuses one that is older than another. */
    volatile Long token;
    /** Stops a library that then reports the loss of its lock. The work ends at the latest when this returns. */
    volatile Action onShutdown = () -> {};
    /** Whether an exception means "the lock is taken". Without a fault, any other fails the test. */
    volatile Predicate<Throwable> isTaken;

    private volatile CountDownLatch holding = new CountDownLatch(0);
    private volatile Thread acquirer, secondThread;
    private volatile String prefix = "";
    private volatile boolean isRoundUsed, isShutDown, wasElected, isLeader;

    FencepostJob() {
        for (String port : setting("PORTS").split(",")) {
            ports.add(Integer.valueOf(port));
        }
        server = HOST + ":" + ports.get(0);
    }

    /**
     * Calls useLock, which acquires, calls run and releases, until it has held once in each round.
     * Its thread is interrupted if the acquisition is cancelled.
     */
    void serve(Action useLock) throws InterruptedException {
        spawn(this::obey);
        say("accept shutdown");
        say("fencepost reports errors");
        takeTurns(useLock);
        if (secondThread != null) {
            secondThread.join();
        }
        // A service lives on, and so does whatever its library has left running.
        Thread.sleep(number("LINGER_MS"));
        System.exit(0);
    }

    /** As serve, but in some schedules two threads contend. Each must use the job that it is given. */
    void serveThreads(ThreadAction useLock) throws InterruptedException {
        say("accept threads");
        if (!setting("SECOND_THREAD_MS").isEmpty()) {
            FencepostJob second = copy();
            second.prefix = "fencepost second ";
            secondThread = spawn(() -> {
                Thread.sleep(number("SECOND_THREAD_MS"));
                second.takeTurns(() -> useLock.run(second));
            });
        }
        serve(() -> useLock.run(this));
    }

    /** Runs the critical section until the work is done, or drop is called. */
    void run() throws Exception {
        run(() -> true);
    }

    /** Also asks isHeld just before the write. */
    void run(Callable<Boolean> isHeld) throws Exception {
        if (hold()) {
            work(isHeld);
        }
    }

    /** Also stops when System.nanoTime() reaches the deadline. */
    void runUntil(long deadline) throws Exception {
        endAcquisition();
        if (System.nanoTime() < deadline && hold()) {
            CountDownLatch ended = holding;
            spawn(() -> {
                if (!ended.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    drop();
                }
            });
            work(() -> System.nanoTime() < deadline);
        }
    }

    /** Leaves the critical section. Call it from any thread as soon as the library reports a lost lock. */
    synchronized void drop() {
        isLeader = false;
        if (holding.getCount() > 0) {
            say("drop");
            holding.countDown();
        }
    }

    /** The callback for a won election. That for a lost leadership is drop. */
    synchronized void elected() {
        wasElected = isLeader = true;
        notifyAll();
    }

    /** Waits for elected, and then calls run. */
    void lead() throws Exception {
        synchronized (this) {
            while (!wasElected && !isRoundUsed) {
                wait();
            }
        }
        run();
    }

    String read() throws Exception {
        return store("GET", "data");
    }

    void write(String value) throws Exception {
        store("SET", "data", value);
    }

    private FencepostJob copy() {
        try {
            return (FencepostJob) clone();
        } catch (CloneNotSupportedException error) {
            throw new IllegalStateException(error);
        }
    }

    private void say(String line) {
        System.out.println(prefix.concat(line));
    }

    private void takeTurns(Action useLock) throws InterruptedException {
        for (int round = 0; round < number("ROUNDS") && !isShutDown; round++) {
            if (round > 0) {
                Thread.sleep(number("REST_MS"));
            }
            isRoundUsed = false;
            say("accept cancel");
            while (!isRoundUsed) {
                acquirer = Thread.currentThread();
                wasElected = false;
                try {
                    useLock.run();
                } catch (Exception error) {
                    report(error);
                } catch (Error error) {
                    report(error);
                    throw error;
                }
                endAcquisition();
                if (!isRoundUsed) {
                    Thread.sleep(leaseMs / 8);
                }
            }
        }
    }

    private void report(Throwable error) {
        if (!isRoundUsed && isTaken != null && isTaken.test(error)) {
            return;
        }
        boolean isBug = error instanceof Error
                || error instanceof NullPointerException
                || error instanceof ClassCastException
                || error instanceof IndexOutOfBoundsException;
        String beforeHold = isTaken != null || isBug ? "acquire" : "undeclared";
        error.printStackTrace();
        say(String.join(" ", "fencepost error", isRoundUsed ? "release" : beforeHold, error.toString().replace('\n', ' ')));
    }

    private synchronized boolean hold() {
        endAcquisition();
        if (isRoundUsed || wasElected && !isLeader) {
            return false;
        }
        isRoundUsed = true;
        holding = new CountDownLatch(1);
        say(token == null ? "hold" : "hold " + token);
        return true;
    }

    private void work(Callable<Boolean> isHeld) throws Exception {
        try {
            String value = read();
            // The lock can be lost while isHeld waits for its answer.
            if (!holding.await(number("WORK_MS"), TimeUnit.MILLISECONDS) && isHeld.call() && holding.getCount() > 0) {
                write(value + name);
            }
        } finally {
            drop();
        }
    }

    /** Keeps a cancellation from interrupting the release. */
    private void endAcquisition() {
        acquirer = null;
        Thread.interrupted();
    }

    private void obey() throws IOException {
        try (BufferedReader commands = new BufferedReader(new FileReader(setting("COMMANDS")))) {
            while ("cancel".equals(commands.readLine())) {
                isRoundUsed = true;
                if (acquirer != null) {
                    acquirer.interrupt();
                }
            }
        }
        isShutDown = true;
        logErrors(onShutdown);
        drop();
    }

    private String store(String... command) throws IOException {
        List<String> words = new ArrayList<>(token == null ? List.of() : List.of("EVAL", FENCE, "0", token.toString()));
        words.addAll(List.of(command));
        return callRedis(dataPort, words.toArray(new String[0]));
    }

    private static Thread spawn(Action action) {
        Thread thread = new Thread(() -> logErrors(action));
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void logErrors(Action action) {
        try {
            action.run();
        } catch (Exception error) {
            error.printStackTrace();
        }
    }

    /** Sends Redis a command whose answer is one line. A missing value is empty. */
    static String callRedis(int port, String... words) throws IOException {
        StringBuilder request = new StringBuilder("*").append(words.length).append("\r\n");
        for (String word : words) {
            request.append('$').append(word.getBytes(UTF_8).length).append("\r\n").append(word).append("\r\n");
        }
        try (Socket socket = new Socket(HOST, port)) {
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

    static int number(String name) {
        return Integer.parseInt(setting(name));
    }
}
