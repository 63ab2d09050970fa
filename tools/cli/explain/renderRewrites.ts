/** Renders the rewrites that the rules accept and refuse for each role, independently of any plan. */
import { count, wrap, type Colours, type Diagnostic } from "../../../plugin/diagnostics/index.ts";
import { refusalsOf, type KeyOptions, type RoleRewrites } from "../../../plugin/internal.ts";

/** `name` maps the path of a protocol file to the name that users see. */
type Style = Colours & { readonly name: (file: string) => string };

export function renderRewrites(roles: readonly RoleRewrites[], style: Style): string {
  return roles.map((role) => renderRole(role, style)).join("\n\n");
}

function renderRole(
  { role, groups, handlers: forwarding, sets, sends, fields, stages = [], ahead, keys }: RoleRewrites,
  style: Style,
): string {
  const isSeparable = groups.length > 1;
  // A key that is refused for one group is refused for the whole role for the same reason, so list it once.
  const known = new Set(isSeparable ? groups.flatMap((group) => group.keys.refused.map(({ by }) => by)) : []);
  const whole = { ...keys, refused: keys.refused.filter(({ by }) => !known.has(by)) };
  const options = [
    ...stages.flatMap(({ stage, moves, proof, refusals: refused }) => {
      const along = moves.length < 2 ? "" : `, together with ${moves.slice(1).join(", ")}`;
      const subject = `move the stage ${stage} to a separate component${along}`;
      return proof === undefined ? refusals(subject, refused, style) : [possible(subject, proof.rule, style)];
    }),
    ...groups.flatMap(({ handlers, fields, proof, keys: groupKeys, singleMoves }) => [
      ...(proof !== undefined
        ? [possible(`move ${listed(handlers, fields)} to a separate component`, proof.rule, style)]
        : []),
      ...refusals(
        `split ${handlers.join(", ")} into independent components`,
        singleMoves.flatMap((move) => move.refusals),
        style,
      ),
      ...(isSeparable ? renderKeys(handlers.join(", "), groupKeys, style) : []),
    ]),
    ...forwarding.map(({ handler: name, split, returned, proof }) => {
      const along = split.length === 0 ? "" : `, with a fragment of ${split.join(", ")}`;
      const back = returned.length === 0 ? "" : `, forwarding its effects on ${returned.join(", ")} back`;
      return possible(`move ${name} to a separate component${along}${back}`, proof.rule, style);
    }),
    ...sets.map(({ handlers, proof }) =>
      possible(`move ${handlers.join(", ")} together to a separate component`, proof.rule, style),
    ),
    ...sends.flatMap(({ name, proof, refusals: refused }) =>
      proof === undefined
        ? refusals(`move the send ${name} to a separate component`, refused, style)
        : [possible(`move the send ${name} to a separate component`, proof.rule, style)],
    ),
    ...fields.flatMap(({ field: name, split, proof, refusals: refused }) =>
      proof === undefined
        ? refusals(`move ${name} to a separate component`, refused, style)
        : [possible(`move ${name} to a separate component, with a fragment of ${split.join(", ")}`, proof.rule, style)],
    ),
    ...ahead.map(({ name, proof }) => possible(`compute ${name} in front of ${role}`, proof.rule, style)),
    ...renderKeys(role, whole, style),
  ];
  const sorted = options.toSorted((a, b) => Number(b.isLegal) - Number(a.isLegal));
  return [`Possible rewrites of ${style.bold(role)}`, ...sorted.flatMap(({ lines }) => lines)].join("\n");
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

function renderKeys(subject: string, { legal, refused }: KeyOptions, style: Style): readonly Option[] {
  return [
    ...legal.map(({ by, proof: { rule }, chosen, replicatedFields, replicatedHandlers, borrows }) => {
      const why = [
        rule,
        ...(replicatedFields.length === 0 ? [] : [`replicates ${replicatedFields.join(", ")}`]),
        ...(replicatedHandlers.length === 0 ? [] : [`runs ${replicatedHandlers.join(", ")} on all partitions`]),
        ...(borrows.length === 0 ? [] : [`needs ${borrows.join(", ")} in borrows`]),
        ...(chosen && legal.length > 1 ? ["default key"] : []),
      ].join("; ");
      return possible(`partition ${subject} by ${by}`, why, style);
    }),
    ...mergeByReasons(refused).flatMap(({ by, refusals: why }) =>
      refusals(`partition ${subject} by ${by}`, why, style),
    ),
  ];
}

/** Merges keys that are refused for the same reasons. For example, unkeyed state blocks every key. */
function mergeByReasons(refused: KeyOptions["refused"]): KeyOptions["refused"] {
  const alike = Map.groupBy(refused, ({ by, refusals: why }) =>
    why.map(({ message, span }) => `${span.file}:${span.start} ${withoutKey(message, by)}`).join("\n"),
  );
  return [...alike.values()].map((group) => {
    const keys = group.map(({ by }) => by);
    const last = keys.pop() ?? "";
    return { by: keys.length === 0 ? last : `${keys.join(", ")} or ${last}`, refusals: group[0]?.refusals ?? [] };
  });
}

/** Removes the key's name from a message, so that the messages for different keys can be compared. */
function withoutKey(message: string, by: string): string {
  return message.replace(` by \`${by}\`: `, ": ");
}

function possible(subject: string, rule: string, { green, dim }: Style): Option {
  return { isLegal: true, lines: [`  ${green("yes")}  ${subject}  ${dim(`(${rule})`)}`] };
}

/** Limits the output: mutually dependent handlers produce one reason for each pair. */
const REASONS_SHOWN = 3;

/** Renders a refusal with its distinct reasons. Several handlers often produce the same reason. */
function refusals(subject: string, diagnostics: readonly Diagnostic[], { red, dim, name }: Style): readonly Option[] {
  const why = refusalsOf(diagnostics, name);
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
