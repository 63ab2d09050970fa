import type { BorrowingHandler, LoanKey } from "./component.ts";

/** Describes each field of a loan for a sentence, as in "`rows[m.from, m.to]`". */
export function printLoan(loan: BorrowingHandler["loan"]): readonly string[] {
  return Object.entries(loan).map(([field, extent]) => {
    if (extent === "whole") return `\`${field}\``;
    if (extent === "on demand") return `what it uses of \`${field}\``;
    return `\`${field}[${extent.map(printKey).join(", ")}]\``;
  });
}

function printKey({ list, path }: LoanKey): string {
  return [list === undefined ? "m" : `m.${list.join(".")}[*]`, ...path].join(".");
}
