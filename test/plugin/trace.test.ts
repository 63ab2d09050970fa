/** The listings of docs/internals/trace.md are what the compiler makes of the page's own protocol. */
import { readFileSync } from "node:fs";
import { printEffect } from "../../plugin/model/effect.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { listIr } from "../../scripts/lib/listIr.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { handlerOf, roleOf } from "../support/protocolInMemory.ts";

const page = readFileSync("docs/internals/trace.md", "utf8");
const listings = [...page.matchAll(/^```\w+\n(.*?)\n```$/gms)].map(([, text = ""]) => text);
const [source = "", plan = "", ir, effects, proofs, ...excerpts] = listings;
const project = openInMemory({ "protocol.ts": source, "riven.plan.ts": plan });
const printed = listIr(project, "book");
const { protocol, rewrite, files } = compileProject(project);

function unindented(text: string): string {
  return text.replaceAll(/^ +/gm, "");
}

it("lists the IR", () => {
  expect(ir).toBe(printed.join("\n"));
});

it("lists the effects", () => {
  const { body } = handlerOf(roleOf(protocol, "Office"), "book");
  expect(effects).toBe(body?.effects.map((effect) => printEffect(effect)).join("\n"));
});

it("lists the proofs", () => {
  const lines = rewrite.roles
    .flatMap(({ components }) => components)
    .flatMap((component) => component.proofs)
    .flatMap(({ rule, statement, facts }) => [`${rule}: ${statement}`, ...facts.map((fact) => `- ${fact}`)]);
  expect(proofs).toBe(lines.join("\n"));
});

it("quotes the output", () => {
  const texts = ["office.main.ts", "office.mailer.ts", "routing.ts"].map((name) =>
    unindented(files.find(({ path }) => path.endsWith(name))?.text ?? ""),
  );
  expect(texts).toEqual(excerpts.map((excerpt): unknown => expect.stringContaining(unindented(excerpt))));
});
