/** Builds components from TypeScript source for tests of the monotonicity analysis. */
import type { Exact } from "../../../../../plugin/model/exact.ts";
import { inferOrderSensitivity } from "../../../../../plugin/analysis/monotonicity/inferOrderSensitivity.ts";
import type { OrderSensitivity } from "../../../../../plugin/analysis/monotonicity/orderBlocker.ts";
import { findDivergence } from "../../../../../plugin/analysis/reordering/findDivergence.ts";
import type { Protocol, Role } from "../../../../../plugin/model/protocol.ts";
import { readSource, roleOf, textAt } from "../../../../support/protocolInMemory.ts";

const AROUND = `import { Counter, GrowMap, GrowSet, MaxReg, Once, Tally } from "riven";
@Role({ external: true })
export abstract class Client { abstract done(m: { id: string; value?: unknown }): void; abstract failed(m: { id: string }): void }
@Role()
export class Other { @On() take(m: { id: string }): void {} }
`;

export interface Component {
  readonly protocol: Protocol;
  readonly role: Exact<Role>;
}

/** Reads the role `Node` with this class body. `top` is placed above the class. */
export function componentOf(body: string, top = ""): Component {
  const { protocol } = readSource(`${AROUND}${top}${printNode("Node", body)}`);
  return { protocol, role: roleOf(protocol, "Node") };
}

/** Reads one role per class body from a single file, which is much faster than reading each separately. */
export function componentsOf(bodies: readonly string[]): readonly Component[] {
  const name = (i: number): string => `Node${String(i)}`;
  const classes = bodies.map((body, i) => printNode(name(i), body.replaceAll(/\bNode\b/g, name(i))));
  const { protocol } = readSource(AROUND + classes.join(""));
  return bodies.map((_, i) => ({ protocol, role: roleOf(protocol, name(i)) }));
}

function printNode(name: string, body: string): string {
  return `
@Role()
export class ${name} {
  private readonly clients = peers(() => Client);
  private readonly others = peers(() => Other);
  private readonly only = peer(() => Other);
${body}
}
`;
}

/**
 * Analyses a component in which every handler not named in `direct` receives forwards.
 *
 * @throws Error if the analysis accepts the component, but execution finds a difference between two orders.
 */
export function sensitivityOf({ role }: Component, direct: readonly string[] = []): OrderSensitivity {
  const forwarded = role.handlers.map(({ name }) => name).filter((name) => !direct.includes(name));
  const sensitivity = inferOrderSensitivity(role, { forwarded });
  const { blockers, parks } = sensitivity;
  const divergence = blockers.length === 0 ? findDivergence(role, { parks }) : undefined;
  if (divergence !== undefined) throw new Error(`The proof and the trials disagree: ${JSON.stringify(divergence)}`);
  return sensitivity;
}

/** Formats each blocker as its kind, its handler and the source text of its spans. */
export function linesOf({ protocol }: Component, { blockers }: OrderSensitivity): readonly string[] {
  return blockers.map((one) => {
    const other = one.other === undefined ? "" : ` / ${textAt(protocol, one.other)}`;
    return `${one.kind} in ${one.handler}: ${textAt(protocol, one.span)}${other}`;
  });
}

export interface Case {
  readonly body: string;
  readonly direct?: readonly string[];
  /** @defaultValue No blockers. */
  readonly expected?: readonly string[];
}

/** Declares one test per case. */
export function testEach(cases: { readonly [name: string]: Case }): void {
  const components = componentsOf(Object.values(cases).map(({ body }) => body));
  const rows = Object.entries(cases).flatMap(([name, one], i) =>
    components.slice(i, i + 1).map((of) => [name, one, of] as const),
  );
  test.each(rows)("%s", (_, { direct, expected = [] }, component) => {
    expect(linesOf(component, sensitivityOf(component, direct))).toEqual(expected);
  });
}
