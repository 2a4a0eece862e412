// Makes Math.random repeatable in a Node worker. V8 seeds it from a source that the virtual clock cannot replace.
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
