/** Conversions that run the methods of an instance. */
import { COUNT, expectTwins, type Service, type Twins } from "../../../support/keyedService.ts";

const labelled = (text: string, use: string): Service => ({
  top: `class Label { n = 0; constructor(readonly own: Map<string, number>) {} toString(): string { return ${text}; } toJSON(): string { return ${text}; } }`,
  body: `${COUNT} const label = new Label(${text.includes("own") ? "this.counts" : "new Map()"}); ${use}`,
});

it.each<Twins>([
  [
    "a template",
    labelled("String(this.n)", "return `${label}`;"),
    labelled("String(this.n++)", "return `${label}`;"),
    "RVN315",
  ],
  [
    "a nested `toJSON`",
    labelled("String(this.n)", "return JSON.stringify({ label });"),
    labelled("String(this.own.size)", "return JSON.stringify({ label });"),
    "RVN3",
  ],
])("accepts %s, and reports its twin", expectTwins);
