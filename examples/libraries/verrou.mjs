// @verrou/core with its Redis driver, which tells how long the lock is valid.

import { LockFactory } from "@verrou/core";
import { RedisStore } from "@verrou/core/drivers/redis";
import { expiresIn, leaseMs, run, serve, servers } from "./job.mjs";

const lock = new LockFactory(new RedisStore({ connection: servers[0] })).createLock("job", leaseMs);
await serve(async () => {
  if (await lock.acquire()) {
    await run(expiresIn(lock.getRemainingTime() ?? 0), () => !lock.isExpired());
    await lock.release();
  }
});
