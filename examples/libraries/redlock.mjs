// redlock, which tells when the lock expires.

// @ts-expect-error The package has no types.
import Redlock from "redlock";
import { expiresIn, leaseMs, run, servers } from "./job.mjs";

const lock = await new Redlock(servers, { retryCount: -1 }).lock("job", leaseMs);
await run(expiresIn(lock.expiration - Date.now()), () => Date.now() < lock.expiration);
// The release of an expired lock fails.
await lock.unlock().catch(console.error);
process.exit(0);
