import type { KeyForm, RoleStyle } from "./body.ts";

/** Lists the functions of a column that may key a field, with their weights. */
export function formsFor(style: RoleStyle, keyType: "string" | "number"): readonly (readonly [number, KeyForm])[] {
  const careful = style !== "loose";
  const common: readonly (readonly [number, KeyForm])[] = [
    [careful ? 24 : 14, "column"],
    [1, "sender"],
    [2, "pair"],
  ];
  return keyType === "number"
    ? [...common, [2, "half"]]
    : [...common, [2, "hash"], [2, "initial"], [1, "tagged"], [1, "joined"]];
}

export function keyTypeOf(form: KeyForm, column: "string" | "number"): "string" | "number" {
  if (form === "column") return column;
  return form === "hash" || form === "half" ? "number" : "string";
}
