// The class `Mutex` of redis-semaphore, which renews the lock and reports its loss.

import { Mutex } from "redis-semaphore";
import { leaseMs, run, serve, servers } from "./job.mjs";

let loss = new AbortController();
const mutex = new Mutex(servers[0], "job", {
  lockTimeout: leaseMs,
  acquireTimeout: Infinity,
  retryInterval: 200,
  onLockLost: () => loss.abort(),
});
await serve(async () => {
  loss = new AbortController();
  await mutex.acquire();
  await run(loss.signal, () => mutex.isAcquired);
  await mutex.release();
});
