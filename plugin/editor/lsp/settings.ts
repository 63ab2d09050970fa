/** The editor settings in the `riven` section. */
export interface Settings {
  /** Shows the possible rewrites above roles and handlers. */
  readonly codeLenses: boolean;
  /** Shows each handler's component after its name. */
  readonly inlayHints: boolean;
  /** Reports TypeScript's own errors (RVN100), for editors that do not also run a TypeScript server. */
  readonly typeErrors: boolean;
}

export const DEFAULT_SETTINGS: Settings = { codeLenses: true, inlayHints: true, typeErrors: false };

/** Reads unvalidated settings, in either form: `{ codeLenses: { enabled: false } }` or `{ codeLenses: false }`. */
export function readSettings(sent: unknown): Settings {
  return {
    codeLenses: switchOf(sent, "codeLenses") ?? DEFAULT_SETTINGS.codeLenses,
    inlayHints: switchOf(sent, "inlayHints") ?? DEFAULT_SETTINGS.inlayHints,
    typeErrors: switchOf(sent, "typeErrors") ?? DEFAULT_SETTINGS.typeErrors,
  };
}

function switchOf(sent: unknown, name: string): boolean | undefined {
  const value = propertyOf(sent, name);
  const enabled = typeof value === "boolean" ? value : propertyOf(value, "enabled");
  return typeof enabled === "boolean" ? enabled : undefined;
}

function propertyOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null
    ? Object.entries(value).find(([key]) => key === name)?.[1]
    : undefined;
}
