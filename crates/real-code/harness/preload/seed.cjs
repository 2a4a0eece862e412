// Makes Math.random and random UUIDs repeatable in a Node worker. V8 seeds the first from a source that the virtual
// clock cannot replace.
"use strict";

let state = Number(process.env.FENCEPOST_SEED);

/**
 * A Weyl sequence, mixed by the finaliser of MurmurHash3.
 * @returns {number}
 */
Math.random = () => {
  state = (state + 0x9e3779b9) | 0;
  let bits = Math.imul(state ^ (state >>> 16), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return ((bits ^ (bits >>> 16)) >>> 0) / 2 ** 32;
};

// OpenSSL mixes the process id into its generator. The device follows the seed, and differs for each process of a worker.
const crypto = require("node:crypto");
const fs = require("node:fs");

/**
 * @param {4 | 7} version Version 7 starts with the time.
 * @returns {string}
 */
function uuid(version) {
  const bytes = Buffer.alloc(16);
  const device = fs.openSync("/dev/urandom", "r");
  fs.readSync(device, bytes);
  fs.closeSync(device);
  if (version === 7) {
    bytes.writeUIntBE(Date.now(), 0, 6);
  }
  // The version and the variant of RFC 9562.
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | (version << 4), 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  const hex = bytes.toString("hex");
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}

Object.assign(crypto, { randomUUID: () => uuid(4), randomUUIDv7: () => uuid(7) });
Object.assign(crypto.webcrypto, { randomUUID: () => uuid(4) });
