// Adds one order to the queue.
import { Queue } from "bullmq";
import { Redis } from "ioredis";

const connection = new Redis(String(process.env.REDIS_URL));
// Without a backoff, an outage of the payment service would use up all attempts at once.
await new Queue("orders", { connection }).add("charge", { order: 1 }, { attempts: 20, backoff: 5_000 });
await connection.quit();
