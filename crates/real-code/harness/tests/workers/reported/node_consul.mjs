// consul 0.18.0 and 0.18.1 of npm. The argument is the name under which the package is installed.
import { HOST, Job } from "./fencepost_job.mjs";
const job = new Job();
const consul = (await import(process.argv[2])).default({ host: HOST, port: job.ports[0] });
await job.serve(() => new Promise((done) => {
  const lock = consul.lock({ key: "job", session: { ttl: `${job.leaseMs / 1000}s` } });
  lock.on("acquire", () => job.run().finally(() => lock.release()).catch(console.error));
  lock.on("release", job.drop).on("error", console.error).on("end", done);
  lock.acquire();
}));
