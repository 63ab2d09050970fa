import { ts } from "ts-morph";

/** Tests for a member such as `#count`. The name of the ordinary property `"#count"` is the same text. */
export function isPrivateName({ valueDeclaration }: ts.Symbol): boolean {
  const name = valueDeclaration && ts.getNameOfDeclaration(valueDeclaration);
  return name !== undefined && ts.isPrivateIdentifier(name);
}
