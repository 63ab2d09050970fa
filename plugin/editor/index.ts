/** The entry file through which tools use the editors' incremental engine. */
export { Engine } from "./engine/engine.ts";
export { findProtocol } from "./engine/findProtocol.ts";
export { messageOf } from "./messageOf.ts";
