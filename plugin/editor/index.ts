/** The entry file through which tools use the incremental engine of the editors. */
export { Engine } from "./engine/engine.ts";
export { findProtocol } from "./engine/findProtocol.ts";
export { messageOf } from "./messageOf.ts";
