/** Checks that each service can start by itself, with the application as its only client (RVN196). */
import { SERVICE_CLIENT } from "../../../../decorators/conventions.ts";
import { modulesLoaded } from "../../project/modulesReached.ts";
import { findImport } from "../../project/scanModule.ts";
import { rivenCall } from "../../syntax/riven/rivenName.ts";
import { spanBetween } from "../../syntax/source/spanOf.ts";
import type { Check, LanguageCheck } from "../check.ts";
import { findEmitterMisuses, hasEvents } from "../../read/readEvents.ts";
import type { RoleCode } from "../../read/roleCode.ts";

export const validateServices: LanguageCheck = (check) => {
  const services = check.roles.filter(({ role }) => role.isService);
  const [first] = services;
  if (first === undefined) return;
  checkFolder(first, check);
  checkImports(check);
  for (const service of services) {
    checkService(service, check);
    if (hasEvents(check.open, service.role)) checkEvents(service, check);
  }
  for (const call of check.find("reaches other nodes", (node) => ["peer", "peers"].includes(rivenCall(node) ?? ""))) {
    check.report("RVN196", "a service cannot send messages to other nodes", call, {
      scenario: ["each service starts by itself, and only the application calls it."],
      help: "reach the other code through a port, or write a protocol with `@Role()`, a plan and a `run.ts`.",
    });
  }
};

function checkFolder({ role: service }: RoleCode, { roles, open, report }: Check): void {
  const related = [{ message: "the service", at: service.decorator.node }];
  for (const { role } of roles.filter((code) => !code.role.isService)) {
    report("RVN196", `the role \`${role.name}\` cannot share a folder with a service`, role.decorator.node, {
      label: "this is not a service",
      related,
      help: role.external
        ? "delete this class. The application calls a service without an external role."
        : "move the role and its protocol to a folder of their own.",
    });
  }
  if (open.plan === undefined) return;
  report("RVN196", "a service takes no `riven.plan.ts`", open.plan.getStatements().at(-1) ?? open.plan, {
    label: "this plan would be ignored",
    related,
    help: 'delete the file, and give its options to the decorator, as in `@Service({ by: "name" })`.',
  });
}

function checkImports({ open, report }: Check): void {
  for (const { text, fileName } of modulesLoaded(open)) {
    const imported = findImport(text, fileName, "service", "riven/runtime");
    const file = imported && open.fileAt(fileName);
    if (imported === undefined || file === undefined) continue;
    const span = spanBetween(file, imported.start, imported.end, open.root);
    report("RVN196", "the code of a service cannot start a service", span, {
      label: "each thread loads this module",
      scenario: ["each thread would run the application, and start the service again."],
      help: "keep the class in a module of its own, and call `service` in the application that imports it.",
    });
  }
}

function checkEvents({ role }: RoleCode, { open, report }: Check): void {
  for (const { kind, name } of findEmitterMisuses(open, role)) {
    const misuse = {
      member: `use \`${name.getText()}\` of its \`EventEmitter\` in this way`,
      override: `override \`${name.getText()}\` of its \`EventEmitter\``,
      result: "use the result of `emit`",
    }[kind];
    report("RVN196", `a service cannot ${misuse}`, name, {
      label: "the listeners are in the application",
      help: "write `this.emit(…);` as a statement, and listen on the object that `service` returns. To react inside the service, call a method.",
    });
  }
}

function checkService({ role, entries }: RoleCode, { report }: Check): void {
  if (role.name === SERVICE_CLIENT) {
    report("RVN196", `a service cannot be named \`${SERVICE_CLIENT}\``, role.node.getNameNode() ?? role.node, {
      label: "this is the name of the application's role",
      help: "rename the class.",
    });
  }
  for (const { method, trigger } of entries.filter((entry) => entry.trigger.name === "On")) {
    const name = trigger.node.getCallExpression()?.getExpression();
    report("RVN196", `the method \`${method.getName()}\` of a service must reply`, name ?? trigger.node, {
      label: "`@On` sends no reply",
      scenario: ["the application could not tell when the call has taken effect, and might end before."],
      help: "write `@Ask()`. A method without a result then resolves when it has run.",
    });
  }
}
