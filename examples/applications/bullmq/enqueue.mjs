// Adds one order to the queue.
import { Queue } from "bullmq";
import { Redis } from "ioredis";

const connection = new Redis(String(process.env.REDIS_URL));
await new Queue("orders", { connection }).add("charge", { order: 1 }, { attempts: 3 });
await connection.quit();
