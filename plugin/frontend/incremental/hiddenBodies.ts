/**
 * Separates the visible text of a file from its hidden bodies. The body of a method with a declared return type is
 * hidden from code outside its class: no type depends on it, and roles receive messages instead of calls.
 */
import { ts } from "ts-morph";
import { memoise } from "../../model/term.ts";
import { isStatic } from "../desugar/nodes.ts";
import { visitTree, nodeAround } from "../syntax/walk.ts";

/** A method body. It is plain data, so caching it does not retain the syntax tree. */
export interface Body {
  readonly start: number;
  readonly end: number;
  /** The start offset of the method's return type. */
  readonly typeStart: number;
  readonly text: string;
  /** The name and start offset of the class. */
  readonly owner: string;
  readonly ownerStart: number;
}

export interface FileFacts {
  readonly fileName: string;
  readonly text: string;
  /** The bodies that may be hidden, in source order. */
  readonly bodies: readonly Body[];
  /** The names of base classes, whose bodies are visible to their subclasses. */
  readonly extended: ReadonlySet<string>;
}

export const factsOf = memoise(readFacts);

function readFacts(file: ts.SourceFile): FileFacts {
  const bodies = file.statements
    .filter(ts.isClassDeclaration)
    .filter(isSelfContained)
    .flatMap((owner) => owner.members.flatMap((member) => bodyOf(member, owner, file) ?? []));
  const extended = new Set<string>();
  visitTree(file, (node) => {
    const isExtends = ts.isHeritageClause(node) && node.token === ts.SyntaxKind.ExtendsKeyword;
    if (isExtends) for (const word of wordsOf(node.getText(file))) extended.add(word);
  });
  return { fileName: file.fileName, text: file.text, bodies, extended };
}

/** Tests whether a class is decorated and has no base class. */
function isSelfContained(node: ts.ClassDeclaration): boolean {
  return node.name !== undefined && node.heritageClauses === undefined && (ts.getDecorators(node)?.length ?? 0) > 0;
}

function bodyOf(member: ts.ClassElement, owner: ts.ClassDeclaration, file: ts.SourceFile): Body | undefined {
  if (!ts.isMethodDeclaration(member) || member.body === undefined || member.type === undefined) return undefined;
  if (isStatic(member) || !ts.isIdentifier(member.name)) return undefined;
  const [start, end] = [member.body.getStart(file), member.body.end];
  const text = file.text.slice(start, end);
  // An import affects the whole program.
  if (/\bimport\b/.test(text)) return undefined;
  return { start, end, typeStart: member.type.pos, text, owner: owner.name?.text ?? "", ownerStart: owner.pos };
}

/** Finds the method to which a body belongs. */
export function methodOf(file: ts.SourceFile, { start, end }: Body): ts.MethodDeclaration | undefined {
  return ts.findAncestor(nodeAround(file, start, end), ts.isMethodDeclaration);
}

function wordsOf(text: string): ReadonlySet<string> {
  return new Set(text.match(/[\p{ID_Continue}$]+/gu));
}
