// The worker contract of `fencepost test`: rounds, retries, the work, a lost lock, cancellation and shutdown.

import { once } from "node:events";
import { openSync } from "node:fs";
import { Socket, connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

export const HOST = "127.0.0.1";
const FENCE = `if tonumber(redis.call('GET', 'fence') or 0) > tonumber(ARGV[1]) then return {err = 'stale token'} end
redis.call('SET', 'fence', ARGV[1]) return redis.call(unpack(ARGV, 2))`;

/** @typedef {number | bigint | string | undefined} Token */

/** @type {(name: string) => string} */
const setting = (name) => String(process.env[`FENCEPOST_${name}`]);

/** Appends the worker's name to the data under the lock. For another store, replace `read` and `write`. */
export class Job {
  name = setting("NAME");
  ports = setting("PORTS").split(",").map(Number);
  dataPort = Number(setting("DATA_PORT"));
  leaseMs = Number(setting("LEASE_MS"));

  /**
   * Stops a library that then reports the loss of its lock. The work ends at the latest when this settles.
   * @type {() => unknown}
   */
  onShutdown = () => undefined;
  /**
   * Whether an error means "the lock is taken". Without a fault, any other fails the test.
   * @type {((error: unknown) => boolean) | undefined}
   */
  isTaken = undefined;
  /** @type {(token: Token) => Promise<string>} */
  read = (token) => this.#store(token, "GET", "data");
  /** @type {(value: string, token: Token) => Promise<unknown>} */
  write = (value, token) => this.#store(token, "SET", "data", value);

  #acquisition = new AbortController();
  #election = new AbortController();
  #hold = new AbortController();
  #isLeader = false;
  #isRoundUsed = false;
  #isShutDown = false;
  #prefix = "";
  #secondTask = Promise.resolve();

  /**
   * Calls `useLock`, which acquires, calls `run` and releases, until it has held once in each round.
   * @param {(cancelled: AbortSignal) => Promise<unknown>} useLock Should pass the signal to the acquisition.
   * @returns {Promise<never>}
   */
  async serve(useLock) {
    const commands = new Socket({ fd: openSync(setting("COMMANDS"), "r"), writable: false });
    commands.on("data", (command) => this.#obey(String(command)));
    this.#say("accept shutdown");
    this.#say("fencepost reports errors");
    await this.#takeTurns(useLock);
    await this.#secondTask;
    // A service lives on, and so does whatever its library has left running.
    await sleep(Number(setting("LINGER_MS")));
    process.exit(0);
  }

  /**
   * As `serve`, but in some schedules two tasks contend. Each must use the job that it is given.
   * @param {(job: Job, cancelled: AbortSignal) => Promise<unknown>} useLock
   * @returns {Promise<never>}
   */
  serveTasks(useLock) {
    this.#say("accept threads");
    const delay = setting("SECOND_THREAD_MS");
    if (delay) {
      const second = Object.assign(new Job(), { read: this.read, write: this.write, isTaken: this.isTaken });
      second.#prefix = "fencepost second ";
      this.#secondTask = sleep(Number(delay)).then(() => second.#takeTurns(useLock.bind(null, second)));
    }
    return this.serve(useLock.bind(null, this));
  }

  /**
   * Runs the critical section until the work is done, or `drop` is called.
   * @param {object} options
   * @param {AbortSignal} [options.lost] Ends the work too.
   * @param {number} [options.until] The value of `performance.now()` at which the lock ends.
   * @param {() => unknown} [options.isHeld] Asked just before the write.
   * @param {Token} [options.token] The store refuses a fencing token that is older than another.
   * @returns {Promise<void>}
   */
  async run({ lost, until = Infinity, isHeld = () => true, token } = {}) {
    if (this.#isRoundUsed || lost?.aborted || performance.now() >= until) {
      return;
    }
    this.#isRoundUsed = true;
    this.#hold = new AbortController();
    const { signal } = this.#hold;
    this.#say(token === undefined ? "hold" : `hold ${token}`);
    signal.addEventListener("abort", () => this.#say("drop"));
    lost?.addEventListener("abort", this.drop, { signal });
    const timer = until < Infinity ? setTimeout(this.drop, until - performance.now()) : undefined;
    try {
      const value = await this.read(token);
      await sleep(Number(setting("WORK_MS")), undefined, { signal }).catch(() => {});
      // The lock can be lost while `isHeld` waits for its answer.
      if (!signal.aborted && (await isHeld()) && !signal.aborted && performance.now() < until) {
        await this.write(value + this.name, token);
      }
    } finally {
      clearTimeout(timer);
      this.drop();
    }
  }

  /**
   * Leaves the critical section. Call it as soon as the library reports a lost lock.
   * @type {() => void}
   */
  drop = () => {
    this.#isLeader = false;
    this.#hold.abort();
  };

  /**
   * The callback for a won election. That for a lost leadership is `drop`.
   * @type {() => void}
   */
  elected = () => {
    this.#isLeader = true;
    this.#election.abort();
  };

  /**
   * Waits for `elected`, and then calls `run`.
   * @param {AbortSignal} [cancelled]
   * @returns {Promise<void>}
   */
  async lead(cancelled) {
    if (!this.#election.signal.aborted) {
      await once(this.#election.signal, "abort", { signal: cancelled });
    }
    if (this.#isLeader) {
      await this.run();
    }
  }

  /** @type {(line: string) => void} */
  #say(line) {
    console.log(this.#prefix + line);
  }

  /** @type {(useLock: (cancelled: AbortSignal) => Promise<unknown>) => Promise<void>} */
  async #takeTurns(useLock) {
    for (let round = 0; round < Number(setting("ROUNDS")) && !this.#isShutDown; round++) {
      if (round > 0) {
        await sleep(Number(setting("REST_MS")));
      }
      this.#isRoundUsed = false;
      this.#acquisition = new AbortController();
      // A function without a parameter cannot cancel its acquisition.
      if (useLock.length > 0) {
        this.#say("accept cancel");
      }
      while (!this.#isRoundUsed) {
        this.#election = new AbortController();
        await useLock(this.#acquisition.signal).catch((error) => this.#report(error));
        if (!this.#isRoundUsed) {
          await sleep(this.leaseMs / 8);
        }
      }
    }
  }

  /** @type {(error: unknown) => void} */
  #report(error) {
    if (this.#acquisition.signal.aborted || (!this.#isRoundUsed && this.isTaken?.(error))) {
      return;
    }
    const isBug = [RangeError, ReferenceError, TypeError].some((it) => error instanceof it);
    const beforeHold = this.isTaken || isBug ? "acquire" : "undeclared";
    console.error(error);
    this.#say(`fencepost error ${this.#isRoundUsed ? "release" : beforeHold} ${String(error).replace(/\s+/g, " ")}`);
  }

  /** @type {(command: string) => Promise<void>} */
  async #obey(command) {
    if (command === "cancel\n") {
      this.#isRoundUsed = true;
      this.#acquisition.abort();
    } else {
      this.#isShutDown = true;
      await this.onShutdown();
      this.drop();
    }
  }

  /** @type {(token: Token, ...command: string[]) => Promise<string>} */
  async #store(token, ...command) {
    const words = token === undefined ? command : ["EVAL", FENCE, "0", String(token), ...command];
    const connection = connect(this.dataPort, HOST);
    connection.write(`*${words.length}\r\n${words.map((it) => `$${Buffer.byteLength(it)}\r\n${it}\r\n`).join("")}`);
    const [reply = ""] = await connection.take(1).toArray();
    connection.destroy();
    const [line, value] = String(reply).split("\r\n");
    if (!line || line.startsWith("-")) {
      throw new Error(line || "connection closed");
    }
    return value;
  }
}
