import type { MethodDeclaration, PropertyDeclaration } from "ts-morph";
import { timerNames } from "../../read/readFields.ts";
import { decoratorOf } from "../../syntax/riven/decoratorOf.ts";
import { isBinding, rivenCall } from "../../syntax/riven/rivenName.ts";
import { handlersOf, type Check, type LanguageCheck } from "../check.ts";
import type { EntryMethod, RoleCode } from "../../read/roleCode.ts";

const KEY_NOTE = "a timer passes its handler only the key with which it was set.";

/** Checks one-shot timers and `@Durable()` (RVN140, RVN120). */
export const validateTimers: LanguageCheck = (check) => {
  for (const code of check.roles.filter(({ role }) => !role.external)) {
    const fields = code.classes.flatMap((node) => node.getProperties().filter((field) => !field.isStatic()));
    const timers = fields.filter((field) => rivenCall(field.getInitializer()) === "timers");
    const handlers = code.entries.filter(({ trigger }) => trigger.name === "After");
    checkNames(timers, handlers, code, check);
    for (const { method, trigger } of handlers) {
      const [name] = trigger.arguments;
      if (typeof name === "string") checkKey(method, name, code, check);
    }
    for (const field of fields) checkDurable(field, check);
  }
};

function checkNames(
  timers: readonly PropertyDeclaration[],
  handlers: readonly EntryMethod[],
  { role }: RoleCode,
  { report }: Check,
): void {
  const owners = new Map<string, PropertyDeclaration>();
  for (const field of timers) {
    const names = timerNames(field);
    if (names.length === 0)
      report("RVN140", `\`${field.getName()}\` declares no timer names`, field.getNameNode(), {
        label: "expected string literal types",
        help: 'list the names, as in `timers<"timeout" | "retry">()`.',
      });
    for (const name of names) {
      const other = owners.get(name);
      if (other !== undefined) {
        const related = [{ message: "the first declaration", at: other.getNameNode() }];
        report("RVN140", `\`${role.name}\` has two timers named \`${name}\``, field.getNameNode(), {
          label: "the second declaration",
          help: "give each timer a unique name.",
          related,
        });
      }
      owners.set(name, field);
    }
  }
  const handled = new Map<string, EntryMethod>();
  for (const entry of handlers) {
    const [name] = entry.trigger.arguments;
    if (typeof name !== "string") continue; // reported as RVN100 or RVN120
    const location = entry.trigger.node.getArguments()[0] ?? entry.trigger.node;
    const earlier = handled.get(name);
    if (!owners.has(name)) {
      const known = [...owners.keys()];
      const help =
        known.length === 0
          ? `declare the timer: \`private readonly timers = timers<"${name}">()\`.`
          : "use one of the declared timers: " + known.map((timer) => `\`${timer}\``).join(", ") + ".";
      report("RVN140", `\`${role.name}\` has no timer named \`${name}\``, location, { label: "unknown timer", help });
    } else if (earlier !== undefined) {
      const related = [{ message: "the first handler", at: earlier.trigger.node }];
      report(
        "RVN140",
        `the timer \`${name}\` has two handlers, \`${earlier.method.getName()}\` and \`${entry.method.getName()}\``,
        location,
        { label: "the second handler", help: "merge the two handlers.", related },
      );
    }
    handled.set(name, entry);
  }
  for (const [name, field] of owners) {
    if (!handled.has(name))
      report("RVN140", `the timer \`${name}\` has no handler`, field.getNameNode(), {
        help: `add a method marked with \`@After("${name}")\`.`,
      });
  }
}

/** Checks that a timer's handler takes either nothing or the string key with which the timer was set. */
function checkKey(method: MethodDeclaration, timer: string, code: RoleCode, check: Check): void {
  const { report } = check;
  const [key, second] = method.getParameters();
  if (key === undefined || second !== undefined) return; // a second parameter is reported as RVN112
  const type = key.getType().getNonNullableType();
  if (!type.isString() || key.isRestParameter()) {
    const given = key.getTypeNode()?.getText() ?? key.getType().getText(key);
    report(
      "RVN140",
      `\`${method.getName()}\` must take the key of the timer \`${timer}\` as a \`string\``,
      key.getTypeNode() ?? key,
      {
        label: `this has type \`${given}\``,
        help: "take one `string` key, and use it to look up any other data in state.",
        scenario: [KEY_NOTE],
      },
    );
    return;
  }
  if (key.hasQuestionToken() || key.hasInitializer() || key.getType().isNullable()) return;
  const effects = handlersOf(check, [code]).flatMap((handler) => handler.effects);
  for (const effect of effects) {
    const setsTimer = effect.kind === "timer" && effect.operation === "set" && effect.timer === timer;
    if (!setsTimer || effect.key !== undefined) continue;
    const related = [{ message: "the handler requires a key", at: key }];
    report(
      "RVN140",
      `the timer \`${timer}\` is set without a key, but \`${method.getName()}\` requires one`,
      effect.span,
      {
        label: "expected a string key",
        scenario: [KEY_NOTE],
        help: "pass a key to `set`, or make the parameter optional.",
        related,
      },
    );
  }
}

function checkDurable(field: PropertyDeclaration, { report }: Check): void {
  const durable = decoratorOf(field, "Durable");
  const offered = rivenCall(field.getInitializer()) ?? "";
  if (durable === undefined || !isBinding(field.getInitializer())) return;
  const why = whyNotDurable(offered);
  report("RVN120", `\`${field.getName()}\` holds \`${offered}()\`, so it cannot be \`@Durable()\``, durable.node, {
    label: "this field holds no state",
    help: "remove `@Durable()`.",
    scenario: [why],
  });
}

function whyNotDurable(rivenFunction: string): string {
  if (rivenFunction === "journal") return "a journal is always durable.";
  if (rivenFunction === "timers")
    return "pending timers do not survive a crash; set them again in an `@OnRecover()` handler.";
  return "this value comes from the topology, so there is nothing to store.";
}
