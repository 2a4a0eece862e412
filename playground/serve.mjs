import { serve } from "./site.mjs";

console.log(`The playground is at ${(await serve()).url} until Ctrl-C.`);
