/** Finds base classes and constructor code that generated components could not reproduce. */
import { Node, SyntaxKind, type ClassDeclaration } from "ts-morph";
import type { Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { declaredFields } from "./readFields.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { roleDeclaration } from "../syntax/riven/roleDeclarations.ts";

type Blockers = Role["opaque"];

/** Inherited members are copied into components as text, so their source must be available and mean the same there. */
export function inheritanceBlockers(owner: ClassDeclaration, span: (node: Node) => Span): Blockers {
  const { classes, foreignBase } = lineageOf(owner);
  const [, ...bases] = classes;
  return [
    ...(foreignBase === undefined
      ? []
      : [
          {
            why: `the base class ${foreignBase.getText()}, which is not part of this project`,
            span: span(foreignBase),
          },
        ]),
    ...bases.flatMap((base) => {
      const name = base.getName() ?? "without a name";
      const at = span(base.getNameNode() ?? base);
      if (roleDeclaration(base) !== undefined)
        return [{ why: `the base class ${name}, which is a role itself`, span: at }];
      if (base.getTypeParameters().length === 0) return [];
      return [{ why: `the base class ${name}, which has type parameters: components extend nothing`, span: at }];
    }),
    ...fieldBlockers(classes, span),
  ];
}

/**
 * A base class initializes its fields and parameter properties before its subclass does. A flattened class may not
 * preserve that order.
 */
function fieldBlockers(classes: readonly ClassDeclaration[], span: (node: Node) => Span): Blockers {
  return classes.flatMap((node, i) => {
    const bases = classes.slice(i + 1);
    const inherited = bases.flatMap(declaredFields);
    const takesParameters = inherited.some((field) => Node.isParameterDeclaration(field));
    return declaredFields(node).flatMap((field) => {
      const initializer = field.getInitializer();
      const name = field.getName();
      const earlier = inherited.find((one) => one.getName() === name && one.getInitializer() !== undefined);
      if (earlier !== undefined) {
        return [{ why: `the field ${name}, to which a base class gives another value first`, span: span(field) }];
      }
      if (!takesParameters || initializer === undefined) return [];
      const own = [initializer, ...initializer.getDescendants()].find((one) => one.isKind(SyntaxKind.ThisKeyword));
      if (own === undefined) return [];
      const why = `the field ${name}, whose first value may depend on what the constructor of a base class takes`;
      return [{ why, span: span(initializer) }];
    });
  });
}

/**
 * A constructor that does more than store configuration may create arbitrary state, and every component would run it.
 */
export function constructorBlockers(owner: ClassDeclaration, span: (node: Node) => Span): Blockers {
  return lineageOf(owner)
    .classes.flatMap((node) => node.getConstructors())
    .flatMap((constructor) => {
      const [first] = constructor.getStatements();
      if (first === undefined) return [];
      const why = first.getText().startsWith("super(")
        ? "a constructor in a class that extends another one: let the base class take all parameters"
        : "a constructor with statements: initialise fields where they are declared";
      return [{ why, span: span(constructor) }];
    });
}
