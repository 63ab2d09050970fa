/**
 * Reads `riven.plan.ts` from its syntax. A plan is never run, so it can be checked during editing and cannot differ
 * between machines. It must therefore consist of literals.
 */
import { Node, type CallExpression, type Expression } from "ts-morph";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { suggestName } from "../../diagnostics/nearestName.ts";
import type { RequestedPlan } from "../../model/requestedPlan.ts";
import type { OpenProject } from "../project/project.ts";
import { symbolOf } from "../syntax/declarationOf.ts";
import { readComponents } from "./readComponents.ts";
import { readNetwork } from "./readNetwork.ts";
import { readServicePlan } from "./readServices.ts";
import { Reporter, type Report } from "../reporter.ts";
import { withoutAssertions } from "../syntax/literalOf.ts";
import { rivenName } from "../syntax/riven/rivenName.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";

const EXPORT_HELP = "write `export default plan(Role, { ... })`, or export an array of such calls.";

export interface PlansRead {
  readonly plans: readonly RequestedPlan[];
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Reads the plans of a protocol; there are none without a plan file or a service. Invalid entries are reported and omitted, so the
 * plans are complete exactly when there are no diagnostics. The planner later checks that the named handlers, fields,
 * sends and columns exist.
 *
 * @param roles The roles of the same project.
 */
export function readPlans(open: OpenProject, roles: readonly DecoratedClass[]): PlansRead {
  const { report, diagnostics } = new Reporter(open.root);
  const services = roles.filter(({ isService }) => isService);
  // RVN196 refuses a plan's file beside a service.
  if (services.length > 0) return { plans: services.map((role) => readServicePlan(role, open, report)), diagnostics };
  if (open.plan === undefined) return { plans: [], diagnostics };
  const exported = open.plan.getExportAssignment((assignment) => !assignment.isExportEquals());
  if (exported === undefined) {
    const location = open.plan.getStatements()[0] ?? open.plan;
    report("RVN410", "the plan file has no default export", location, {
      label: "this file needs `export default`",
      help: EXPORT_HELP,
    });
    return { plans: [], diagnostics };
  }
  const network = readNetwork(open, report);
  const calls = planCalls(exported.getExpression(), network === "unordered", report);
  const plans: RequestedPlan[] = [];
  for (const call of calls) {
    const role = plannedRole(call, roles, report);
    if (role === undefined) continue;
    const earlier = plans.find((plan) => plan.role === role.name)?.span;
    if (earlier !== undefined) {
      const related = [{ message: "the first plan", at: earlier }];
      report("RVN410", `\`${role.name}\` has two plans`, call, {
        label: "the second plan",
        help: "list all components of the role in one call of `plan`.",
        related,
      });
      continue;
    }
    plans.push({
      role: role.name,
      span: spanOf(call, open.root),
      components: readComponents(call, role, open, report),
      ...(network === "unordered" ? { isUnordered: true } : network && { network }),
    });
  }
  return { plans, diagnostics };
}

/** Lists the `plan` calls in the default export. */
function planCalls(expression: Expression, isUnordered: boolean, report: Report): readonly CallExpression[] {
  const bare = withoutAssertions(expression);
  if (!Node.isArrayLiteralExpression(bare)) return planCall(bare, report);
  const elements = bare.getElements();
  // A file with nothing but the declaration tells `riven plan` that it may reorder messages.
  if (elements.length === 0 && !isUnordered)
    report("RVN410", "the plan file exports an empty list", bare, {
      label: "this is empty",
      help: "add a call of `plan`, or delete the plan file.",
    });
  return elements.flatMap((element) => planCall(withoutAssertions(element), report));
}

function planCall(expression: Expression, report: Report): readonly CallExpression[] {
  if (Node.isCallExpression(expression) && rivenName(expression.getExpression()) === "plan") return [expression];
  report("RVN410", "the default export must be a call of `plan`, or an array of such calls", expression, {
    label: 'not a call of `plan` from "riven"',
    help: EXPORT_HELP,
  });
  return [];
}

/** Resolves the role of a `plan` call. */
function plannedRole(
  call: CallExpression,
  roles: readonly DecoratedClass[],
  report: Report,
): DecoratedClass | undefined {
  const [first] = call.getArguments();
  if (!Node.isIdentifier(first) && !Node.isPropertyAccessExpression(first)) {
    report("RVN410", "the first argument of `plan` must name a role class", first ?? call, {
      label: "expected a role class",
      help: "import the role's class from the protocol, and pass it by name.",
    });
    return undefined;
  }
  const declarations = symbolOf(Node.isIdentifier(first) ? first : first.getNameNode())?.getDeclarations() ?? [];
  const role = roles.find(({ node }) => declarations.some((declaration) => declaration === node));
  if (role === undefined) {
    const name = first.getText();
    const internal = roles.filter(({ external }) => !external).map((known) => known.name);
    report("RVN410", `\`${name}\` is not a role of this protocol`, first, {
      label: "expected a role class",
      help: suggestName(name, internal) ?? listRoles(internal),
    });
    return undefined;
  }
  if (role.external) {
    report("RVN410", `cannot plan the external role \`${role.name}\``, first, {
      label: "this role runs outside the system",
      help: "remove this plan, and plan the roles that the external role talks to.",
    });
    return undefined;
  }
  return role;
}

function listRoles(names: readonly string[]): string {
  return names.length === 0
    ? "declare a role that is not external."
    : `name one of its roles: ${names.map((name) => `\`${name}\``).join(", ")}.`;
}
