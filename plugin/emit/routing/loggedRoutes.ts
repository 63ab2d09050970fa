/** Prints what the routing table says about logged forwards; see rules/composition/loggedForwards.ts. */
import { createHash } from "node:crypto";
import type { Component } from "../../model/component.ts";
import { beginsWith } from "../../model/lists.ts";
import type { Role } from "../../model/protocol.ts";
import { type ForwardShape, printForwardProperties, shapesOf } from "../forwardShape.ts";

/** The callers of a shared helper use one route, which is logged if that of any must be. */
export function isLogged({ forwards }: Component, { forward }: ForwardShape): boolean {
  return forwards.some((other) => other.name === forward.name && other.isLogged === true);
}

/** Prints the property of a receiver. Its digest keeps the stored forwards from code that expects other values. */
export function printLogged(role: Role, component: Component): readonly string[] {
  const sender = component.forwards.find((forward) => forward.isLogged)?.from;
  if (sender === undefined) return [];
  const shapes = shapesOf(role, component).filter((shape) => isLogged(component, shape));
  const described = [...new Set(shapes.map(describeShape))].sort();
  const types = createHash("sha256").update(described.join("\n")).digest("hex").slice(0, 16);
  return [`logged: { by: ${JSON.stringify(sender)}, types: "${types}" }`];
}

/** The text of a type may be only a name, so this adds the columns of the captured parts of the message. */
function describeShape(shape: ForwardShape): string {
  const captured = shape.values.flatMap(({ path, columns }) =>
    path === undefined ? [] : (columns?.map(({ name }) => [...path, name]) ?? [path]),
  );
  const columns = (shape.handler.payload?.columns ?? [])
    .filter(({ path }) => captured.some((prefix) => beginsWith(path, prefix)))
    .map(({ path, type }) => `${path.join(".")}: ${type}`);
  return JSON.stringify([shape.forward.name, printForwardProperties(shape).toSorted(), columns.toSorted()]);
}
