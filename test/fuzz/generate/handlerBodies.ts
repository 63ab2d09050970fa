/** Generates the bodies of handlers. */
import { printTerm } from "../printProtocol.ts";
import type { Column, Statement, Term } from "../protocolTree.ts";
import { Body, type StateField } from "./body.ts";
import type { Random } from "./random.ts";
import { freshIn, type RoleDraft } from "./drafts.ts";
import type { FieldKind } from "./idioms/fieldKind.ts";
import { kindOf } from "./idioms/fieldKinds.ts";
import { WHOLE_USES } from "./idioms/wholeUses.ts";

export interface BodyRequest {
  readonly role: RoleDraft;
  /** The terms for the message's columns, by name. */
  readonly given: ReadonlyMap<string, Term>;
  readonly sender?: Term | undefined;
  /** Generates a reply or another send. */
  readonly respond: (body: Body) => readonly Statement[];
}

export function bodyOf(random: Random, { role, given, sender, respond }: BodyRequest): readonly Statement[] {
  const isGlobal = random.chance(0.35);
  const used = random.some(usable(random, role, isGlobal), random.between(1, 2));
  const touch = (body: Body): readonly Statement[] => touchField(body, role, used);
  const body = new Body({ random, style: role.style, key: role.key, given, sender, respond, touch, mayEnd: true });
  for (const { name } of role.fields) body.fresh(name);
  const sendsFirst = random.chance(0.1) ? respond(body) : [];
  const touches = [...sendsFirst, ...Array.from({ length: random.between(1, 3) }, () => touch(body)).flat()];
  const responses = sendsFirst.length === 0 || random.chance(0.15) ? respond(body) : [];
  if (random.chance(0.12)) {
    const inner = body.nested();
    const other = [...touch(inner), ...respond(inner)];
    const condition = random.chance(0.5)
      ? body.value("boolean")
      : { type: "boolean" as const, code: "#0 > 1", args: [body.value("number")] };
    const isConstant = /^(true|false|\d)/.test(printTerm(condition));
    if (!isConstant)
      return [...touches, { code: "if (#0) {{0}} else {{1}}", args: [condition], blocks: [other, responses] }];
  }
  return [...touches, ...responses];
}

/** Lists the fields that a handler may use. In a role with epochs, some handlers use only the epoch. */
function usable(random: Random, role: RoleDraft, isGlobal: boolean): readonly StateField[] {
  if (role.style !== "epochs" || random.chance(0.1)) return role.fields;
  return isGlobal ? role.fields.filter(({ kind }) => kind === "epoch") : role.fields;
}

function touchField(body: Body, role: RoleDraft, used: readonly StateField[]): readonly Statement[] {
  const { random } = body;
  const field = random.pick(used.length > 0 ? used : role.fields);
  const kind = kindOf(field);
  const isWhole = random.chance(role.style === "loose" ? 0.12 : role.style === "epochs" ? 0.08 : 0.02);
  const whole = isWhole ? WHOLE_USES[field.kind] : undefined;
  if (whole !== undefined) return random.pick(whole)(body, body.key(field), field);
  const monotoneOnly = role.style === "monotone" && !random.chance(0.06);
  const uses = kind.uses.filter(({ monotone }) => !monotoneOnly || monotone === true);
  const writesEpoch = field.kind === "epoch" && role.style === "epochs" && used.length > 1;
  const fitting = writesEpoch && !random.chance(0.08) ? kind.uses.slice(1) : uses.length > 0 ? uses : kind.uses;
  const use = random.weighted(fitting.map((one) => [one.weight, one.use] as const));
  if (kind.keyed && random.chance(0.08)) return inHelper(body, role, field, use);
  return use(body, body.key(field), field);
}

/** Wraps a use of a field in a private method that takes the key and returns a value. */
function inHelper(
  body: Body,
  role: RoleDraft,
  field: StateField,
  use: FieldKind["uses"][number]["use"],
): readonly Statement[] {
  const key = body.key(field);
  if (key.type !== "string" && key.type !== "number") return [];
  const parameters: readonly Column[] = [
    { name: "at", type: key.type },
    { name: "what", type: "string" },
  ];
  const given = new Map(parameters.map(({ name, type }) => [name, { type, code: name }]));
  const nothing = (): readonly Statement[] => [];
  const inner = new Body({
    ...body.options,
    key: { name: "at", type: key.type },
    given,
    sender: undefined,
    mayEnd: false,
    respond: nothing,
    touch: nothing,
  });
  for (const { name } of role.fields) inner.fresh(name);
  const statements = use(inner, { type: key.type, code: "at" }, field);
  const returns = body.random.pick<"number" | "string">(["number", "string"]);
  const result = inner.value(returns);
  const isWorth = statements.length > 0 || printTerm(result).includes("this.");
  if (!isWorth) return use(body, key, field);
  const name = freshIn(role.taken, `keep${field.name.charAt(0).toUpperCase()}${field.name.slice(1)}`);
  role.helpers.push({ name, parameters, returns, body: [...statements, { code: "return #0;", args: [result] }] });
  const local = body.fresh("kept");
  const args = [key, body.value("string")];
  body.addValue(returns, local);
  return [{ code: `const ${local} = this.${name}(#0, #1);`, args }];
}
