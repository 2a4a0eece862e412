// Replaces this frame's document with the report. With `srcdoc`, the page itself would have to allow inline scripts.

import { linkManual } from "./markup.mjs";

addEventListener("message", ({ source, origin, data }) => {
  const isSandboxed = window.origin === "null";
  if (isSandboxed && source === parent && origin === location.origin) {
    document.write(data);
    document.close();
    linkManual(document.body);
  }
});
parent.postMessage("ready", location.origin);
