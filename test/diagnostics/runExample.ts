/** Simulates the examples of a diagnostic, to confirm that the refused rewrite is unsafe and the accepted one is not. */
import type { Code } from "../../plugin/diagnostics/catalog.ts";
import type { DiagnosticPage, Example } from "../../plugin/diagnostics/readPage.ts";
import { openInMemory } from "../support/openInMemory.ts";
import type { Protocol, Role } from "../../plugin/model/protocol.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import { loadBoth } from "../support/fixtures.ts";
import { WORKLOADS, type Workload } from "./workloads.ts";

const SEEDS = 1000;

/** Verifies both examples of a page, forcing the refused rewrite, and returns the unexpected outcomes. */
export async function checkScenario(code: Code, { wrong, right }: DiagnosticPage): Promise<readonly string[]> {
  const workload = WORKLOADS[code];
  if (workload === undefined) return [];
  const rightWorkload = { ...workload, client: workload.rightClient ?? workload.client };
  return [
    ...((await misbehaves(`${code}-wrong`, wrong, workload)) ? [] : ["the wrong example has no counterexample"]),
    ...((await misbehaves(`${code}-right`, right, rightWorkload)) ? ["the right example has a counterexample"] : []),
  ];
}

/** Builds an example into the folder `name`, and tests whether the verifier finds a counterexample. */
async function misbehaves(name: string, { files }: Example, workload: Workload): Promise<boolean> {
  const { protocol, files: emitted } = compileProject(openInMemory(files), { forceUnsafe: true });
  if (emitted.length === 0) throw new Error(`The example ${name} cannot be built.`);
  const systems = await loadBoth(
    { name, files: { ...files, "run.ts": runFile(protocol, workload) } },
    { files: emitted },
  );
  return verifySystem({ ...systems, seeds: SEEDS }).verdict === "counterexample";
}

function runFile({ roles }: Protocol, { client, nodes = {}, faults = false }: Workload): string {
  const internal = roles.filter((role) => !role.external);
  const external = roles.find((role) => role.external);
  if (external === undefined) throw new Error("The example has no external role.");
  const { request, ...replies } = client;
  const handlers = external.handlers.map(
    ({ name }) => `  ${name}(m) { ${replies[name] ?? ""} return this.operation; }`,
  );
  const instances = internal.map(({ name }) => {
    const ids = nodes[name] === undefined ? JSON.stringify([fieldFor(name)]) : String(nodes[name]);
    return `instances(${name}, ${ids})`;
  });
  return `import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { ${roles.map(({ name }) => name).join(", ")} } from "./protocol.ts";

class Driver extends ${external.name} {
  self = self();
  operation = "";
${internal.flatMap((role) => memberships(role, nodes)).join("\n")}
  // Any reply completes the current operation, and the next one is then issued.
  request(n) { ${request} return (this.operation = this.self.id + n); }
${handlers.join("\n")}
}

export default system({
  name: "example",
  roles: [${instances.join(", ")}],
  clients: { driver: Driver },
  simulation: { faults: ${String(faults)} },
});
`;
}

function memberships({ name }: Role, nodes: NonNullable<Workload["nodes"]>): readonly string[] {
  return nodes[name] === undefined ? [`  ${fieldFor(name)} = peer(() => ${name});`] : [];
}

/** Returns the id of a role's only node, which is also the client's field for it: `lockServer` for `LockServer`. */
function fieldFor(role: string): string {
  return role.charAt(0).toLowerCase() + role.slice(1);
}
