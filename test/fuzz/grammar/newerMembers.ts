/** The productions of the members of ES2024 and later. See production.ts for the notation. */
import { each } from "./production.ts";

export const NEWER_STATEMENTS: readonly string[] = [
  "@sN.getOrInsert(@k, @N).push(@n);",
  "const $x = @sE.getOrInsert(@k, @e); @S<x:e>",
  "const $x = @sE.getOrInsertComputed(@k, ($y) => @e<y:k>); @S<x:e>",
  "const $y = @M, $x = $y.getOrInsertComputed(@k, () => @n<y:M>); @S<x:n,y:M>",
  ...each("union intersection difference symmetricDifference", (name) => `const $x = @T.${name}(@T); @S<x:T>`),
  ...each("isSubsetOf isSupersetOf isDisjointFrom", (name) => `if (@T.${name}(@T)) { @S } else { @S }`),
  "for (const $x of @sT.intersection(@M)) { @S<x:s> }",
  "if (@T.isSubsetOf(@sT)) { @S }",
  "for (const $x of new Set(@E).union(new Set(@E))) { @S<x:e> }",
  "for (const $x of Map.groupBy(@E, ($y, $i) => @k<y:e,i:n>).get(@k) ?? []) { @S<x:e> }",
  "for (const $x of Object.groupBy(@E, ($y, $i) => @k<y:e,i:n>)[@k] ?? []) { @S<x:e> }",
  "const $x = Object.keys(Object.groupBy(@N, ($y) => @n<y:n>)); @S<x:L>",
  "const $x = @sE.values().toArray(); @S<x:E>",
  "@E.values().forEach(($x, $i) => { @S<void,x:e,i:n> });",
  ...each("some every", (name) => `if (@T.values().${name}(($x, $i) => @b<x:s,i:n>)) { @S }`),
  "const $y = @E.values().find(($x) => @b<x:e>); if ($y) { @S<y:e> }",
  "const $z = @N.values().reduce(($x, $y) => @n<x:n,y:n>); @S<z:n>",
  "const $y = @N, $z = $y.values().map(($x, $i) => @n<x:n,i:n>); @S<y:N> const $v = $z.toArray(); @S<v:N>",
  "const $z = @sE.values().filter(($x) => @b<x:e>); @S for (const $x of $z.take(3)) { @S<x:e> }",
  "const $y = @E, $z = $y.values().drop(@i); @S<y:E> const $v = $z.find(($x) => @b<x:e>); if ($v) { @S<v:e> }",
  "const $x = @L.values().flatMap(($y) => @E<y:s>).take(@i).toArray(); @S<x:E>",
  "const $x = RegExp.escape(@s); @S<x:s>",
  "if (Error.isError(@u)) { @S } else { @S }",
];
