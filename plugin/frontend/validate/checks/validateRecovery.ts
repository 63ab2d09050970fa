/**
 * Refuses the durable fields that a restart would silently change (RVN179).
 *
 *     @Durable() private tier = BASIC;
 *     @Ask() isGold() { return this.tier.name === GOLD.name; } // accepted
 *     @Ask() isGold() { return this.tier === GOLD; }           // refused: the log restores a copy
 */
import { ts, type Node } from "ts-morph";
import type { Span } from "../../../model/span.ts";
import { classesOf } from "../../read/classesOf.ts";
import { durableFields, everyFieldDeclaration } from "../../read/readFields.ts";
import {
  comparisonsWithConstants,
  searchesOfPackages,
  type ConstantComparison,
} from "../../types/comparedWithConstant.ts";
import { createTypeDescriber } from "../../types/describeType.ts";
import { memberType } from "../../types/ownClasses.ts";
import { searchIn, type Check, type LanguageCheck } from "../check.ts";

interface DurableField {
  readonly name: string;
  readonly at: Node;
  /** The types of the field and of all of its parts. */
  readonly types: readonly ts.Type[];
}

export const validateRecovery: LanguageCheck = (check) => {
  const { checker, open, analysis } = check;
  for (const { role, units } of check.roles) {
    const analysed = analysis.role(role.node);
    const durable = durableFields(role.node);
    const { unrestored = [], fieldsWithForeignValues = [], fieldsWithEscapedConstants = [] } = analysed ?? {};
    for (const node of everyFieldDeclaration(role.node).filter((declared) => durable.has(declared.getName()))) {
      const name = node.getName();
      const { describe, types } = createTypeDescriber(checker, classesOf(open));
      describe(memberType(role.node.compilerNode, name, checker) ?? checker.getUnknownType());
      const field = { name, at: node.getNameNode(), types: types() };
      const found = unrestored.filter((change) => change.field === name);
      for (const { comparedAt, source } of found) {
        if (comparedAt === undefined) reportNamedProperties(field, check);
        else if (source === undefined) reportComparison(field, comparedAt, check);
        else reportVolatilePart(field, source, comparedAt, check);
      }
      const find = searchIn(units, check);
      const unseen = [
        ...(fieldsWithForeignValues.includes(name) ? comparisonsWithConstants(find, checker) : []),
        ...(fieldsWithEscapedConstants.includes(name) ? searchesOfPackages(find, checker) : []),
      ];
      if (found.length === 0) checkUnseenComparisons(field, unseen, check);
      checkEnums(field, check);
    }
  }
};

function reportNamedProperties({ name, at }: DurableField, { report }: Check): void {
  report("RVN179", `\`${name}\` may hold an array with named properties, such as a match`, at, {
    label: "the log stores only the elements of an array",
    scenario: ["a restart would drop the other properties, such as `index` and `groups`."],
    help: "store a copy of the elements, as in `[...match]`, and keep the other properties in a record.",
  });
}

function reportComparison({ name, at }: DurableField, comparison: Node | Span, { report }: Check): void {
  report("RVN179", `this compares a constant that \`${name}\` may hold by identity`, comparison, {
    related: [{ message: "this field is durable", at }],
    scenario: ["after a restart, the comparison would find no match, although the field holds the constant's value."],
  });
}

function reportVolatilePart({ name, at }: DurableField, source: string, comparison: Span, { report }: Check): void {
  report("RVN179", `this compares a part of \`${source}\` that \`${name}\` may hold by identity`, comparison, {
    label: `a restart restores a copy, and constructs \`${source}\` again`,
    related: [{ message: "this field is durable", at }],
    scenario: ["after a restart, the comparison would take the stored copy and the new object for two objects."],
    help: "compare a property that identifies the object, such as its name, or store that property instead.",
  });
}

/** Decides by types where the analysis cannot follow the constant or the comparison. */
function checkUnseenComparisons(field: DurableField, comparisons: readonly ConstantComparison[], check: Check): void {
  const affected = comparisons.filter(({ types }) => types.some((type) => field.types.includes(type)));
  for (const node of new Set(affected.map(({ node }) => node))) reportComparison(field, node, check);
}

/** A start compares the stored numbers of an enum with the current ones, which the build must therefore know. */
function checkEnums({ name, at, types }: DurableField, { checker, report }: Check): void {
  const isComputed = (node: ts.Node): node is ts.EnumMember =>
    ts.isEnumMember(node) && checker.getConstantValue(node) === undefined;
  const computed = types
    .flatMap((type) => type.getSymbol()?.declarations ?? [])
    .flatMap((node): readonly ts.Node[] => (ts.isEnumDeclaration(node) ? node.members : [node]))
    .find(isComputed);
  if (computed === undefined) return;
  const member = `${computed.parent.name.text}.${computed.name.getText()}`;
  report("RVN179", `\`${name}\` may hold \`${member}\`, whose value is computed`, at, {
    label: "the log stores the number of an enum member",
    scenario: ["a start could not notice that the number has changed, and would take it for another member."],
    help: "give the member a constant value, or declare the stored value as a `number`.",
  });
}
