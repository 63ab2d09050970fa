/** What a user can set, under `riven` in the settings of the editor. */
export interface Settings {
  /** Notes above roles and handlers: what could be done with them. */
  readonly codeLenses: boolean;
  /** In which component a handler lands, behind its name. */
  readonly inlayHints: boolean;
  /** TypeScript's own errors (RVN100), for editors that run no TypeScript server beside this one. */
  readonly typeErrors: boolean;
}

export const DEFAULT_SETTINGS: Settings = { codeLenses: true, inlayHints: true, typeErrors: false };

/** Reads what an editor sends, of which nothing is certain: `{ codeLenses: { enabled: false } }`, `{ codeLenses: false }`. */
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
