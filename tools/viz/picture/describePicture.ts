/** Builds the picture of a protocol from the compiler's result. */
import {
  contains,
  type Field,
  findHandler,
  type Protocol,
  type Rewrite,
  type Role,
} from "../../../plugin/model/index.ts";
import { type CompileResult, describeRoles, type RoleDescription } from "../../../plugin/internal.ts";
import { describeCards } from "./describeCards.ts";
import { describeMessages } from "./describeMessages.ts";
import { describeSteps } from "./describeSteps.ts";
import { describeReasons } from "./describeReasons.ts";
import { codeAt, type NameOfFile } from "./excerpts.ts";
import type { FieldPicture, HandlerPicture, Picture, RolePicture } from "./picture.ts";
import { cardId, placementOf } from "./placement.ts";

/** The second parameter holds the display names of the protocol, its folder and its files. */
export function describePicture(
  { protocol, rewrite, exploration, diagnostics, files }: CompileResult,
  { name, folder, file }: { readonly name: string; readonly folder: string; readonly file: NameOfFile },
): Picture {
  const cards = describeCards(protocol, rewrite, files, file);
  const descriptions = describeRoles(protocol, file);
  return {
    ...{ name, folder, cards },
    roles: protocol.roles.map((role, index) => describeRole(protocol, rewrite, role, descriptions[index], file)),
    messages: describeMessages(protocol, rewrite),
    steps: describeSteps(exploration, rewrite, cards, file),
    problems: describeReasons(
      diagnostics.filter(({ severity }) => severity === "error"),
      file,
    ),
    run: null,
  };
}

function describeRole(
  protocol: Protocol,
  rewrite: Rewrite,
  role: Role,
  description: RoleDescription | undefined,
  name: NameOfFile,
): RolePicture {
  return {
    ...{ name: role.name, external: role.external, place: description?.place ?? "" },
    fields: role.fields.map((field) => describeField(rewrite, role, field)),
    handlers: (description?.handlers ?? []).map((handler): HandlerPicture => {
      const { span } = findHandler(role, handler.name) ?? role;
      const components = rewrite.roles.find((one) => one.role === role.name)?.components ?? [];
      return {
        ...handler,
        card: placementOf({ role: role.name, components }).ofHandler(handler.name),
        code: codeAt(protocol, span, name),
        moved: components.flatMap((component) =>
          component.forwards
            .filter((forward) => forward.handler === handler.name && contains(span, forward.region))
            .map(({ region }) => ({
              ...{ card: cardId(role.name, component.name), from: region.line, to: region.endLine },
            })),
        ),
      };
    }),
  };
}

function describeField(rewrite: Rewrite, role: Role, { name, type, is, durable }: Field): FieldPicture {
  const components = rewrite.roles.find((one) => one.role === role.name)?.components ?? [];
  const { ofEffect } = placementOf({ role: role.name, components });
  const changed = role.handlers.flatMap((handler) =>
    (handler.body?.effects ?? [])
      .filter((effect) => effect.kind === "write" && effect.cell.field === name)
      .map(({ id }) => ofEffect(handler.name, id)),
  );
  const partitioned = components.flatMap(({ partitioning }) => partitioning ?? []);
  const isReplicated = partitioned.some(({ replication }) => replication?.fields.includes(name) === true);
  const isPartitioned = partitioned.some(({ positions, owners }) => name in positions || name in (owners ?? {}));
  return {
    ...{ name, type, durable, mutable: is.kind === "state", cards: [...new Set(changed)] },
    distribution: isReplicated ? "replicated" : isPartitioned ? "partitioned" : null,
  };
}
