import { readdirSync, readFileSync, rmSync } from "node:fs";
import type { Files } from "../../../docs/playground/engine/api.ts";
import { applyEdits } from "../../../plugin/diagnostics/applyEdits.ts";
import { helpOf, labelOf, type Diagnostic, type Fix } from "../../../plugin/diagnostics/diagnostic.ts";
import { readPage } from "../../../plugin/diagnostics/readPage.ts";
import { compile } from "../../../plugin/compile.ts";
import { verifyOutput } from "../../../tools/build/verifyOutput.ts";
import { describePicture } from "../../../tools/viz/picture/describePicture.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { serveEngine, type EngineSite, type OpenEngine } from "./openEngine.ts";

let site: EngineSite;
let call: OpenEngine["call"];
const folders: string[] = [];

beforeAll(async () => {
  site = await serveEngine();
  ({ call } = await site.open());
});

afterAll(async () => {
  for (const folder of folders) rmSync(folder, { recursive: true });
  await site.close();
});

function sample(name: string, ...omitted: readonly string[]): Files {
  const files = readdirSync(`samples/${name}`).filter((file) => file.endsWith(".ts") && !omitted.includes(file));
  return Object.fromEntries(files.map((file) => [file, readFileSync(`samples/${name}/${file}`, "utf8")]));
}

function onDisk(files: Files): string {
  const folder = writeTemporaryProject(files, { types: ["node"], typeRoots: [`${process.cwd()}/node_modules/@types`] });
  folders.push(folder);
  return folder;
}

function explained(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  return diagnostics.map((one) => ({ ...one, label: labelOf(one), help: helpOf(one) }));
}

function withFix(files: Files, { edits }: Fix): Files {
  const edit = (file: string): string =>
    applyEdits(
      files[file] ?? "",
      edits.filter(({ span }) => span.file === file),
    );
  return { ...files, ...Object.fromEntries(edits.map(({ span }) => [span.file, edit(span.file)])) };
}

/** The digest of the sources covers `tsconfig.json`, which only the project on disk has. */
function withoutDigest<File extends { readonly text: string }>(file: File): File {
  return { ...file, text: file.text.replace(/"digest": "\w+"/, "") };
}

const { wrong, right } = readPage("RVN301");

describe("the playground's engine agrees with Node", () => {
  it("on a refusal, and on the counterexample of the forced plan", async () => {
    const folder = onDisk(wrong.files);
    expect(await call("analyse", wrong.files)).toEqual(explained(compile(folder).diagnostics));
    expect(site.requests.join()).not.toMatch(/verifier|graphviz|node-types/);
    expect(await call("verify", wrong.files)).toMatchObject({
      kind: "inconclusive",
      diagnostics: [{ code: "RVN301" }],
    });

    const { diagnostics, report } = verifyOutput(compile(folder, { forceUnsafe: true }));
    const { problem, diagram } = report?.counterexample ?? {};
    const verdict = await call("verify", wrong.files, { force: true });
    expect(verdict).toMatchObject({ kind: "counterexample", run: { problem, run: diagram?.rewritten } });
    expect(verdict.diagnostics).toEqual(explained(diagnostics));
  });

  it("on a forced plan that breaks the runtime's own channels", async () => {
    const { files } = readPage("RVN385").wrong;
    const { report } = verifyOutput(compile(onDisk(files), { forceUnsafe: true }));
    const run = { problem: report?.counterexample?.problem };
    expect(await call("verify", files, { force: true })).toMatchObject({ kind: "counterexample", run });
  });

  it.each<readonly [title: string, files: ReturnType<typeof sample>]>([
    ["voting with its run.ts", sample("voting")],
    ["two-phase commit, which is durable", sample("twopc", "run.ts")],
    ["Paxos with await", sample("paxos-textbook", "run.ts", "bench.ts")],
  ])("on the output and the simulated runs of %s", async (_, files) => {
    const compiled = compile(onDisk(files));
    const generated = await call("generate", files);
    expect({ ...generated, files: generated.files.map(withoutDigest) }).toEqual({
      diagnostics: explained(compiled.diagnostics),
      files: compiled.files.filter(({ path }) => path.endsWith(".ts")).map(withoutDigest),
    });
    const { report, diagnostics } = verifyOutput(compiled);
    const { runs, steps } = report ?? {};
    expect(await call("verify", files)).toMatchObject({
      kind: "pass",
      runs,
      steps,
      diagnostics: explained(diagnostics),
    });
  });

  it("on what a pass has left unchecked", async () => {
    const text = (right.files["protocol.ts"] ?? "").replace(
      /\}\s*$/,
      "@On() refund(m: { event: string }): void { throw new Error(m.event); } }",
    );
    const gap: unknown = expect.stringContaining("BoxOffice.refund threw in all");
    expect(await call("verify", { ...right.files, "protocol.ts": text })).toMatchObject({ kind: "pass", gaps: [gap] });
  });

  it("on the picture", async () => {
    const names = { name: "playground", folder: ".", file: (file: string) => file };
    const picture = describePicture(compile(onDisk(right.files), { explore: true }), names);
    const drawing = await call("draw", right.files);
    expect(drawing?.picture).toEqual(picture);
    expect(Object.keys(drawing?.layouts.after.cards ?? {})).toEqual(picture.cards.map(({ id }) => id));
  });

  it("on fixes", async () => {
    const [refusal] = await call("analyse", wrong.files);
    const fixes = refusal && (await call("fixes", wrong.files, refusal));
    expect(fixes?.length).toBeGreaterThan(0);
    expect(fixes).toEqual(compile(onDisk(wrong.files), { fixes: true }).diagnostics[0]?.fixes);
  });

  it("on the legality of the rewrites that it offers", async () => {
    const files = { "protocol.ts": right.files["protocol.ts"] ?? "" };
    const rewrites = await call("rewrites", files);
    expect(rewrites.map(({ title }) => title)).toContainEqual(
      expect.stringMatching(/^split BoxOffice into 3 partitions by \w+$/),
    );
    for (const rewrite of rewrites) {
      const { plans, diagnostics } = compile(onDisk(withFix(files, rewrite)));
      expect([plans.length, diagnostics.filter(({ severity }) => severity === "error")]).toEqual([1, []]);
    }
    const hover = await call("hover", files, "protocol.ts", files["protocol.ts"].indexOf("buy"));
    expect(hover?.markdown).toContain("sold");
  });

  it.each(["const n: number = '';", "class {"])("on the error in %s", async (line) => {
    const files = { ...right.files, "protocol.ts": `${right.files["protocol.ts"] ?? ""}${line}` };
    const diagnostics = await call("analyse", files);
    expect(diagnostics).toMatchObject([{ code: "RVN100" }]);
    expect(diagnostics).toEqual(explained(compile(onDisk(files)).diagnostics));
  });
});
