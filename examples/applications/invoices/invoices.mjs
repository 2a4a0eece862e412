// A daemon that mails each invoice once, under a Redis lock. The argument selects a version.
//
// Wrong:
//   plain       mails an invoice, and then marks it as sent
//   mark-first  marks it, and then mails it
// Correct:
//   key         is `plain` with an idempotency key, by which the mail service drops a repetition

import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { Pool } from "pg";

const VERSIONS = ["plain", "mark-first", "key"];
const LEASE_MS = 30_000;
const PERIOD_MS = 60_000;
const UNLOCK = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])";

const version = process.argv[2];
const { REDIS_URL, DATABASE_URL, MAIL_URL, PORT } = process.env;
if (!VERSIONS.includes(version) || !REDIS_URL || !DATABASE_URL || !MAIL_URL || !PORT) {
  console.error(`usage: REDIS_URL=… DATABASE_URL=… MAIL_URL=… PORT=… node invoices.mjs ${VERSIONS.join("|")}`);
  process.exit(2);
}

/** @param {Error} error */
const log = (error) => console.error(error.message);
const cache = new Redis(REDIS_URL).on("error", log);
const db = new Pool({ connectionString: DATABASE_URL }).on("error", log);

/** @param {number} id */
async function mail(id) {
  const headers = version === "key" ? { "Idempotency-Key": `invoice-${id}` } : undefined;
  const reply = await fetch(`${MAIL_URL}/send/${id}`, { method: "POST", headers });
  const text = await reply.text();
  if (!reply.ok) throw new Error(`invoice ${id} was not mailed: ${text}`);
}

/**
 * @param {number} id
 * @returns {Promise<boolean>} false if it was marked already
 */
async function mark(id) {
  const { rowCount } = await db.query("UPDATE invoices SET sent = true WHERE id = $1 AND NOT sent", [id]);
  return rowCount === 1;
}

async function sendPending() {
  const token = randomUUID();
  if (!(await cache.set("invoices", token, "PX", LEASE_MS, "NX"))) return;
  try {
    const { rows } = await db.query("SELECT id FROM invoices WHERE NOT sent ORDER BY id");
    for (const { id } of rows) {
      if (version === "mark-first") {
        if (await mark(id)) await mail(id);
      } else {
        await mail(id);
        await mark(id);
      }
    }
  } finally {
    await cache.eval(UNLOCK, 1, "invoices", token);
  }
}

// The health check.
createServer((_, reply) => reply.end("ok")).listen(Number(PORT), "127.0.0.1");
for (;;) {
  await sendPending().catch(log);
  await sleep(PERIOD_MS);
}
