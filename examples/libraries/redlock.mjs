// redlock, which tells when the lock expires.

// @ts-expect-error The package has no types.
import Redlock from "redlock";
import { expiresIn, leaseMs, run, serve, servers } from "./job.mjs";

const redlock = new Redlock(servers, { retryCount: -1 });
await serve(async () => {
  const lock = await redlock.lock("job", leaseMs);
  await run(expiresIn(lock.expiration - Date.now()), () => Date.now() < lock.expiration);
  await lock.unlock();
});
