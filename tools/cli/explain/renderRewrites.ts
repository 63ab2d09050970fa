/** Renders the rewrites that the rules accept and refuse for each role, independently of any plan. */
import { count, wrap, type Colours } from "../../../plugin/diagnostics/index.ts";
import type { RoutingOptions, RewriteOptions, Refusal } from "../../../plugin/internal.ts";

export function renderRewrites(roles: readonly RewriteOptions[], colours: Colours): string {
  return roles.map((role) => renderRole(role, colours)).join("\n\n");
}

function renderRole(
  { role, groups, handlers: forwarding, sets, sends, fields, keys }: RewriteOptions,
  colours: Colours,
): string {
  const isSeparable = groups.length > 1;
  // A key that is refused for one group is refused for the whole role for the same reason, so list it once.
  const known = new Set(isSeparable ? groups.flatMap((group) => group.keys.refused.map(({ by }) => by)) : []);
  const whole = { ...keys, refused: keys.refused.filter(({ by }) => !known.has(by)) };
  const options = [
    ...groups.flatMap(({ handlers, fields, rule, keys: groupKeys, inseparable }) => [
      ...(isSeparable && rule !== null
        ? [possible(`move ${listed(handlers, fields)} to a separate component`, rule, colours)]
        : []),
      ...refusals(`split ${handlers.join(", ")} into independent components`, inseparable, colours),
      ...(isSeparable ? renderKeys(handlers.join(", "), groupKeys, colours) : []),
    ]),
    ...forwarding.map(({ name, split, returned, rule }) => {
      const along = split.length === 0 ? "" : `, with a fragment of ${split.join(", ")}`;
      const back = returned.length === 0 ? "" : `, forwarding its effects on ${returned.join(", ")} back`;
      return possible(`move ${name} to a separate component${along}${back}`, rule, colours);
    }),
    ...sets.map(({ handlers, rule }) =>
      possible(`move ${handlers.join(", ")} together to a separate component`, rule, colours),
    ),
    ...sends.flatMap(({ name, rule, refused }) =>
      rule === null
        ? refusals(`move the send ${name} to a separate component`, refused, colours)
        : [possible(`move the send ${name} to a separate component`, rule, colours)],
    ),
    ...fields.flatMap(({ name, split, rule, refused }) =>
      rule === null
        ? refusals(`move ${name} to a separate component`, refused, colours)
        : [possible(`move ${name} to a separate component, with a fragment of ${split.join(", ")}`, rule, colours)],
    ),
    ...renderKeys(role, whole, colours),
  ];
  const sorted = options.toSorted((a, b) => Number(b.isLegal) - Number(a.isLegal));
  return [`Possible rewrites of ${colours.bold(role)}`, ...sorted.flatMap(({ lines }) => lines)].join("\n");
}

interface Option {
  readonly isLegal: boolean;
  readonly lines: readonly string[];
}

function listed(handlers: readonly string[], fields: readonly string[]): string {
  return fields.length === 0
    ? handlers.join(", ")
    : `${handlers.join(", ")} (with ${fields.length === 1 ? "field" : "fields"} ${fields.join(", ")})`;
}

function renderKeys(subject: string, { legal, refused }: RoutingOptions, colours: Colours): readonly Option[] {
  return [
    ...legal.map(({ by, rule, chosen, replicatedFields, replicatedHandlers }) => {
      const why = [
        rule,
        ...(replicatedFields.length === 0 ? [] : [`replicates ${replicatedFields.join(", ")}`]),
        ...(replicatedHandlers.length === 0 ? [] : [`runs ${replicatedHandlers.join(", ")} on all partitions`]),
        ...(chosen && legal.length > 1 ? ["default key"] : []),
      ].join("; ");
      return possible(`partition ${subject} by ${by}`, why, colours);
    }),
    ...mergeByReasons(refused).flatMap(({ by, why }) => refusals(`partition ${subject} by ${by}`, why, colours)),
  ];
}

/** Merges keys that are refused for the same reasons. For example, unkeyed state blocks every key. */
function mergeByReasons(refused: RoutingOptions["refused"]): RoutingOptions["refused"] {
  const alike = new Map<string, (typeof refused)[number][]>();
  for (const option of refused) {
    const reasons = option.why.map(({ message, place }) => `${place} ${withoutKey(message, option.by)}`).join("\n");
    alike.set(reasons, [...(alike.get(reasons) ?? []), option]);
  }
  return [...alike.values()].map((group) => {
    const keys = group.map(({ by }) => by);
    const last = keys.pop() ?? "";
    return { by: keys.length === 0 ? last : `${keys.join(", ")} or ${last}`, why: group[0]?.why ?? [] };
  });
}

/** Removes the key's name from a message, so that the messages for different keys can be compared. */
function withoutKey(message: string, by: string): string {
  return message.replace(` by \`${by}\`: `, ": ");
}

function possible(subject: string, rule: string, { green, dim }: Colours): Option {
  return { isLegal: true, lines: [`  ${green("yes")}  ${subject}  ${dim(`(${rule})`)}`] };
}

/** Limits the output: mutually dependent handlers produce one reason for each pair. */
const REASONS_SHOWN = 3;

/** Renders a refusal with its distinct reasons. Several handlers often produce the same reason. */
function refusals(subject: string, why: readonly Refusal[], { red, dim }: Colours): readonly Option[] {
  if (why.length === 0) return [];
  const reasons = [...new Map(why.map((refused) => [`${refused.place} ${refused.code}`, refused])).values()];
  const others = reasons.length - REASONS_SHOWN;
  const lines = [
    `  ${red("no")}   ${subject}`,
    ...reasons
      .slice(0, REASONS_SHOWN)
      .flatMap(({ message, code, place }) => [wrap(message, "         "), `         ${dim(`${place}, ${code}`)}`]),
    ...(others > 0 ? [`         and ${count(others, "more reason")}; use --json to list all`] : []),
  ];
  return [{ isLegal: false, lines }];
}
