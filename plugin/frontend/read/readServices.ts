/** Reads what `@Service` implies: a plan that partitions the class, and a client that calls it. */
import { SyntaxKind, type Expression } from "ts-morph";
import { SERVICE_CLIENT } from "../../../decorators/conventions.ts";
import type { Role } from "../../model/protocol.ts";
import type { RequestedComponent, RequestedPlan } from "../../model/requestedPlan.ts";
import type { OpenProject } from "../project/project.ts";
import type { Report } from "../reporter.ts";
import { withoutAssertions } from "../syntax/literalOf.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { optionsOf } from "./readIsolated.ts";
import { aheadOptionOf } from "./readServicePredictors.ts";
import { requestedChange } from "./requestedChange.ts";
import { readComponent } from "./readComponents.ts";

const OPTIONS = ["ahead", "by", "borrows", "hosted", "isolated", "order", "restart"];

/** The number with which a service is verified, and deployed by default. On threads it follows the cores. */
const PARTITIONS = 2;

export function readServicePlan(role: DecoratedClass, open: OpenProject, report: Report): RequestedPlan {
  const { name, decorator } = role;
  const span = spanOf(decorator.node, open.root);
  // RVN120 reports an argument that is no literal.
  const [options] = decorator.computed === undefined ? (decorator.node.getArguments() as Expression[]) : [];
  const written: RequestedComponent =
    options === undefined
      ? { name: "main", nameSpan: span, moves: undefined, by: undefined, into: undefined }
      : readComponent({ name: "main", nameNode: decorator.node, value: options }, OPTIONS, open, report, true);
  const hosted = optionsOf(open, role).find((option) => option.name === "hosted")?.value;
  if (hosted !== undefined && withoutAssertions(hosted).getKind() !== SyntaxKind.TrueKeyword)
    report("RVN410", "`hosted` must be `true`", hosted, {
      label: "not a valid value",
      help: "write `hosted: true`, or remove `hosted`.",
    });
  if (requestedChange(open, role) === "ahead") return { role: name, span, isService: true, components: [] };
  const ahead = aheadOptionOf(role);
  if (ahead !== undefined)
    report("RVN455", `\`ahead\` has no effect on \`${name}\``, ahead.getNameNode(), {
      label: "the other options partition the class, which already uses all cores",
      help: "remove `ahead`. To keep the class whole and compute ahead, remove the other options instead.",
    });
  // A refusal points at `into`, and concerns the component whose span contains that.
  const main = { ...written, span, into: { partitions: PARTITIONS, span } };
  return { role: name, span, isService: true, components: [main] };
}

/** Models the application as an external role that receives only replies, so that no rule needs to know about services. */
export function readServiceClient(roles: readonly DecoratedClass[], root: string): readonly Role[] {
  const service = roles.find(({ isService }) => isService);
  if (service === undefined || roles.some(({ name }) => name === SERVICE_CLIENT)) return [];
  const span = spanOf(service.decorator.node, root);
  const withoutCode = { handlers: [], fields: [], members: [], decorators: [], foreignDecorators: [], opaque: [] };
  const spans = { file: span.file, span, nameSpan: span };
  return [{ name: SERVICE_CLIENT, external: true, isImplicit: true, exported: false, ...spans, ...withoutCode }];
}
