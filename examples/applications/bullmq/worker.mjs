// A BullMQ worker that charges orders. With VERSION=key, its request has an idempotency key.
import { Worker } from "bullmq";
import { Redis } from "ioredis";

/** @param {import("bullmq").Job<{ order: number }>} job */
async function charge({ data: { order } }) {
  const headers = new Headers(process.env.VERSION === "key" ? { "Idempotency-Key": `order-${order}` } : {});
  const response = await fetch(`${process.env.PAYMENT_URL}/charge/${order}`, { method: "POST", headers });
  if (!response.ok) {
    throw new Error(`the charge failed with ${response.status}`);
  }
}

const connection = new Redis(String(process.env.REDIS_URL), { maxRetriesPerRequest: null });
// Both times are 30 s by default.
new Worker("orders", charge, { connection, lockDuration: 10_000, stalledInterval: 5_000 }).on("error", console.error);
