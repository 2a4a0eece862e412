// The election of etcd3 1.1.0 and 1.1.2. The argument is the name under which the package is installed.
import { HOST, Job } from "./fencepost_job.mjs";
const { Etcd3 } = await import(process.argv[2]);
const job = new Job();
const election = new Etcd3({ hosts: `http://${HOST}:${job.ports[0]}` }).election("job", job.leaseMs / 1000);
await job.serve(async (cancelled) => {
  const campaign = election.campaign(job.name);
  const failed = new AbortController();
  campaign.on("elected", job.elected).on("error", () => { job.drop(); failed.abort(); });
  try {
    await job.lead(AbortSignal.any([cancelled, failed.signal]));
  } finally {
    await campaign.resign();
  }
});
