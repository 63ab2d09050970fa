/**
 * The model of the `EventEmitter` that a service extends. The listeners are in the application, so only `emit` has a
 * meaning on a thread.
 */
import type { Row } from "./row.ts";

/** The name of the function that returns the class. */
export const EMITTER = "$eventEmitter";

const OTHER_MEMBERS =
  "on once off addListener prependListener prependOnceListener removeListener removeAllListeners listeners " +
  "rawListeners listenerCount eventNames getMaxListeners setMaxListeners _events _eventsCount _maxListeners";

const refusal = (name: string): string => `
      get ${name}() { return $refuse("\`${name}\` of the service's \`EventEmitter\`", "listen in the application", this); }`;

export const EMITTER_ROWS: readonly (readonly [string, Row])[] = [
  [EMITTER, { class: "model" }],
  ["$emitOf", { class: "memory", primitive: "emitOf" }],
];

export const EMITTER_HELPERS = `
declare function $emitOf(owner: object): Function;`;

export const EMITTER_MODELS = `
  "${EMITTER}"() {
    return class {
      constructor(options: unknown) {
        if (options !== undefined) $refuse("the options of the service's \`EventEmitter\`", "omit them", options);
      }
      get emit() { return $emitOf(this); }${OTHER_MEMBERS.split(" ").map(refusal).join("")}
    };
  },`;
