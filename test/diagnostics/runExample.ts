/** Runs the protocols of examples, also those that are refused: these are forced past the rules, to see what goes wrong. */
import { openInMemory } from "../../plugin/frontend/project/openInMemory.ts";
import type { Protocol, Role } from "../../plugin/model/protocol.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";
import { loadBoth } from "../support/fixtures.ts";

/**
 * The protocol of an example and what its plan makes of it, ready to be run; undefined when that cannot be built.
 *
 * @param name Of the folder that it is written to.
 */
export async function buildExample(
  name: string,
  files: ExampleFiles,
  run: ExampleRun,
): Promise<{ readonly system: SystemDefinition; readonly rewritten: RewrittenSystem } | undefined> {
  const { protocol, files: emitted } = compileProject(openInMemory(files), { forceUnsafe: true });
  if (emitted.length === 0) return undefined;
  return loadBoth({ name, files: { ...files, "run.ts": runFile(protocol, run) } }, { files: emitted });
}

function runFile({ roles }: Protocol, { client, nodes = {}, faults = false }: ExampleRun): string {
  const inside = roles.filter((role) => !role.external);
  const outside = roles.find((role) => role.external);
  if (outside === undefined) throw new Error("Nobody uses the system.");
  const { request, ...replies } = client;
  const handlers = outside.handlers.map(({ name }) => `  ${name}(m) { ${replies[name] ?? ""} return this.operation; }`);
  const instances = inside.map(({ name }) => {
    const ids = nodes[name] === undefined ? JSON.stringify([fieldFor(name)]) : String(nodes[name]);
    return `instances(${name}, ${ids})`;
  });
  return `import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { ${roles.map(({ name }) => name).join(", ")} } from "./protocol.ts";

class Driver extends ${outside.name} {
  self = self();
  operation = "";
${inside.flatMap((role) => memberships(role, nodes)).join("\n")}
  // Whatever comes answers the last request: then the next one is issued.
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

function memberships({ name }: Role, nodes: NonNullable<ExampleRun["nodes"]>): readonly string[] {
  return nodes[name] === undefined ? [`  ${fieldFor(name)} = peer(() => ${name});`] : [];
}

/** `lockServer` for `LockServer`: what clients of examples call the node, and its id. */
function fieldFor(role: string): string {
  return role.charAt(0).toLowerCase() + role.slice(1);
}
