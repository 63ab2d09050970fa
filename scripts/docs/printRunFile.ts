/** Writes the `run.ts` of a diagnostic's example. It only parses, because compiling every example would take a minute. */
import { ts } from "ts-morph";
import type { Files } from "../../docs/playground/engine/api.ts";
import type { Workload } from "./workloads.ts";

export function printRunFile(files: Files, { client, faults = false }: Workload): string {
  const source = ts.createSourceFile("protocol.ts", files["protocol.ts"] ?? "", ts.ScriptTarget.Latest, true);
  const roles = source.statements
    .filter(ts.isClassDeclaration)
    .filter((node) => decoratorOf(node).startsWith("@Role("));
  const external = roles.find((node) => decoratorOf(node).includes("external: true"));
  if (external === undefined) throw new Error("The example has no external role.");
  const internal = roles.filter((node) => !decoratorOf(node).includes("external: true")).map(nameOf);
  const { request, ...replies } = client;
  const handlers = external.members.filter(ts.isMethodDeclaration).map((method) => {
    const name = method.name.getText();
    return printMethod(
      `${name}(m: ${method.parameters[0]?.type?.getText() ?? "unknown"})`,
      replies[name],
      "this.operation",
    );
  });
  return `/** The clients that send the messages of this diagnostic's failure scenario. */
import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { ${roles.map(nameOf).join(", ")} } from "./protocol.ts";

class Driver extends ${nameOf(external)} {
  self = self();
  operation = "";
${internal.map((name) => `  ${fieldFor(name)} = peer(() => ${name});`).join("\n")}

  // Any reply completes the current operation, and the next one is then issued.
${[printMethod("request(n: number)", request, "(this.operation = this.self.id + n)"), ...handlers].join("\n\n")}
}

export default system({
  name: "example",
  roles: [${internal.map((name) => `instances(${name}, ["${fieldFor(name)}"])`).join(", ")}],
  clients: { driver: Driver },
  simulation: { faults: ${String(faults)} },
});
`;
}

function printMethod(signature: string, statements: string | undefined, result: string): string {
  return `  ${signature} {\n${statements === undefined ? "" : `    ${statements}\n`}    return ${result};\n  }`;
}

function decoratorOf(node: ts.ClassDeclaration): string {
  return ts.getDecorators(node)?.[0]?.getText() ?? "";
}

function nameOf({ name }: ts.ClassDeclaration): string {
  return name?.text ?? "";
}

/** Returns the id of a role's only node, which is also the client's field for it: `lockServer` for `LockServer`. */
function fieldFor(role: string): string {
  return role.charAt(0).toLowerCase() + role.slice(1);
}
