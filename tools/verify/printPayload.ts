/** It is the runtime that prints payloads. */
export { printInOrder, printPayload } from "../../runtime/index.ts";
