// @sesamecare-oss/redlock, whose `using` renews the lock and signals its loss.

import { Redlock } from "@sesamecare-oss/redlock";
import { leaseMs, run, serve, servers } from "./job.mjs";

// Unlimited retries would apply to renewals and releases too, so only the acquisition is repeated.
const redlock = new Redlock(servers);
await serve(async () => {
  let hasHeld = false;
  while (!hasHeld) {
    const using = redlock.using(["job"], leaseMs, (lost) => {
      hasHeld = true;
      return run(lost);
    });
    await using.catch(console.error);
  }
});
