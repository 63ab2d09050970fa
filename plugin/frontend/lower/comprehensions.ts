/** Translates this lowering's chains of list operations to the comprehensions of model/comprehension.ts. */
import { comprehensionOf, loopOf, sortOf, tupleOf, type LoopVariable } from "../../model/comprehension.ts";
import type { Access, Condition, Effect, HandlerBody } from "../../model/effect.ts";
import { findColumn, findStateField, type Handler, type Role, type Shape } from "../../model/protocol.ts";
import { isSpan } from "../../model/span.ts";
import { memoise, subterms, termsWithin, writtenKey, type Cell, type Term } from "../../model/term.ts";
import { pure } from "./values.ts";

export function withComprehensions(role: Role): Role {
  const handlers = role.handlers.map((handler) =>
    handler.body === undefined ? handler : { ...handler, body: translate(role, handler, handler.body) },
  );
  return { ...role, handlers };
}

/** One iteration over a list: its element, and the loops and conditions under which it happens. */
interface Turn {
  readonly value: Term;
  readonly conditions: readonly Term[];
}

const LISTS = new Set([
  ...["array", "Array.from", ".map", ".filter", ".flatMap", ".toSorted", ".keys", ".values", ".entries"],
  ...["Object.keys", "Object.values", "Object.entries"],
]);
const KINDS = new Set("literal payload sender timerKey self configuration element read pure record opaque".split(" "));

function translate(role: Role, handler: Handler, body: HandlerBody): HandlerBody {
  let loops = 1_000_000;
  /** For each cell that is made here, the original cell whose read performs it. */
  const origins = new Map<Cell, Cell>();
  const cells = new Map<Cell, Cell>();
  const madeFrom = (cell: Cell, from: Cell): Cell => (origins.set(cell, origins.get(from) ?? from), cell);
  const shapeAt = ({ field, keys }: Cell): Shape | undefined => {
    const is = findStateField(role, field)?.is;
    const step = (shape: Shape | undefined, key: Term): Shape | undefined =>
      shape?.kind === "record"
        ? shape.fields[writtenKey(key) ?? ""]
        : shape && "value" in shape
          ? shape.value
          : undefined;
    return keys.reduce(step, is?.kind === "state" ? is.shape : undefined);
  };
  const under = (cell: Cell, key: Term): Term => ({
    kind: "read",
    cell: madeFrom({ field: cell.field, keys: [...cell.keys, key], aspect: "value" }, cell),
  });
  const containerOf = (term: Term): string | undefined => {
    if (term.kind === "read") return shapeAt(term.cell)?.kind;
    const column = term.kind === "payload" ? findColumn(handler, term.path) : undefined;
    const written = /^(?:Readonly)?(Map|Set)</.exec(column?.type ?? "")?.[1]?.toLowerCase();
    return written ?? column?.collection?.kind ?? comprehensionOf(term)?.kind;
  };
  const project = (term: Term, name: string): Term => {
    const shape = term.kind === "read" ? shapeAt(term.cell) : undefined;
    if (term.kind === "read" && shape?.kind === "record" && name in shape.fields)
      return under(term.cell, { kind: "literal", value: /^\d+$/.test(name) ? Number(name) : name });
    const part = term.kind === "record" ? term.fields[name] : tupleOf(term)?.[Number(name)];
    return part ?? pure(`.${name}`, [term]);
  };
  const mapTerm = (term: Term, map: (term: Term) => Term, mapCell: (cell: Cell) => Cell): Term => {
    if (term.kind === "read") return mapCell(term.cell) === term.cell ? term : { ...term, cell: mapCell(term.cell) };
    if (subterms(term).every((one) => map(one) === one)) return term;
    if (term.kind === "pure") return { ...term, args: term.args.map(map) };
    if (term.kind === "element") return { ...term, of: map(term.of) };
    if (term.kind === "opaque") return { ...term, inputs: term.inputs?.map(map) };
    if (term.kind !== "record") return term;
    const fields = Object.fromEntries(Object.entries(term.fields).map(([name, one]) => [name, map(one)]));
    return { ...term, spreads: term.spreads.map(map), fields };
  };
  const cellMapper = (known: Map<Cell, Cell>, map: (term: Term) => Term, make: typeof madeFrom) => (cell: Cell) => {
    const isSame = cell.keys.every((key) => map(key) === key);
    const found = known.get(cell) ?? (isSame ? cell : make({ ...cell, keys: cell.keys.map(map) }, cell));
    known.set(cell, found);
    return found;
  };
  const cellOf = cellMapper(cells, (key) => convert(key), madeFrom);
  const renamer = (numbers: ReadonlyMap<number, number>): ((term: Term) => Term) => {
    const mapCell = cellMapper(new Map(), (key) => rename(key), madeFrom);
    const rename: (term: Term) => Term = memoise((term) => {
      const mapped = mapTerm(term, rename, mapCell);
      const loop = mapped.kind === "element" ? numbers.get(mapped.loop) : undefined;
      return mapped.kind === "element" && loop !== undefined ? { ...mapped, loop } : mapped;
    });
    return rename;
  };
  const item = ({ value, conditions }: Turn): Term => pure("when", [value, ...conditions]);
  const listOf = (turn: Turn): Term => pure("array", [item(turn)]);

  /** @param list A translated term. */
  const turnOf = (list: Term, loop: number): Turn => {
    const sort = sortOf(list);
    if (sort !== undefined) {
      const { value, conditions } = turnOf(sort.list, loop);
      return { value, conditions: [list, ...conditions] };
    }
    const parsed = comprehensionOf(list);
    const [only, second] = parsed?.kind === "array" ? parsed.items : [];
    if (only !== undefined && second === undefined && only.loops.length > 0) {
      const rename = renamer(new Map(only.loops.map((one, i) => [one.loop, loop + i / 16])));
      const conditions = subterms(subterms(list)[0] ?? list).slice(1);
      return { value: rename(only.element), conditions: conditions.map(rename) };
    }
    const isPeers = list.kind === "configuration" && findStateField(role, list.field)?.is.kind === "peers";
    const of: Term = isPeers ? { kind: "configuration", field: list.field, path: `this.${list.field}.ids` } : list;
    const key: Term = { kind: "element", loop, of };
    const conditions = [pure("each", [key])];
    const kind = containerOf(list);
    if (list.kind !== "read" || !isAll(list) || kind === "set") return { value: key, conditions };
    return { value: kind === "map" ? pure("array", [key, under(list.cell, key)]) : under(list.cell, key), conditions };
  };
  const variableIn = (terms: readonly Term[], over: Term): number | undefined => {
    const isOver = ({ of }: LoopVariable): boolean =>
      of === over ||
      (over.kind === "configuration" && of.kind === "configuration" && of.path === `this.${over.field}.ids`);
    const inside = (one: Term): readonly Term[] => (one === over ? [] : subterms(one));
    const found = terms.flatMap((term) => termsWithin(term, inside)).filter((one) => one.kind === "element");
    const numbers = found.filter(isOver).map(({ loop }) => loop);
    return numbers.length === 0 ? undefined : Math.min(...numbers);
  };
  const turnFor = (over: Term, terms: readonly Term[]): Turn =>
    turnOf(convert(over), variableIn(terms, over) ?? loops++);
  const isDerived = (term: Term): boolean => term.kind === "pure" && LISTS.has(term.name);
  const isFused = (term: Term): boolean =>
    term.kind === "element" ? isDerived(term.of) : term.kind === "pure" && subterms(term).slice(0, 1).some(isFused);

  const itemsOf = (term: Term, isOnly: boolean): readonly Term[] => {
    if (term.kind !== "pure") return [convert(term)];
    const [first = term, ...rest] = term.args;
    if (term.name === "element") return [convert(first)];
    if (term.name === "spread") {
      const list = convert(first);
      const parsed = comprehensionOf(list);
      const isSpliced = parsed?.kind === "array" && (isOnly || tupleOf(list) === undefined);
      return isSpliced ? subterms(list) : [item(turnOf(list, loops++))];
    }
    if (term.name !== "when") return [convert(term)];
    const conditions = rest.flatMap((one) => {
      const isLoop = isAll(one) || isDerived(one) || variableIn(term.args, one) !== undefined;
      return isLoop ? turnFor(one, term.args).conditions : [convert(one)];
    });
    return itemsOf(first, false).map((value) => item({ value, conditions }));
  };
  const collection = (kind: string, args: readonly Term[]): Term => {
    const spreads = args.filter((arg) => arg.kind === "pure" && arg.name === "spread");
    const isPeer = (arg: Term): boolean =>
      arg.kind === "element" && spreads.some((one) => variableIn([arg], subterms(one)[0] ?? one) !== undefined);
    // A loop is executed twice, so it pushes each value twice.
    const shapes = args.map((arg) =>
      arg.kind === "pure" && arg.name === "when"
        ? JSON.stringify(arg, (name, value: unknown) => (name === "loop" && typeof value === "number" ? 0 : value))
        : undefined,
    );
    const kept = args.filter(
      (arg, i) => !isPeer(arg) && (shapes[i] === undefined || shapes.lastIndexOf(shapes[i]) === i),
    );
    const source = kept.length === 1 ? spreads.flatMap(subterms).map(convert)[0] : undefined;
    const isCopy = source?.kind === "payload" && containerOf(source) === "array";
    if (kind === "array" && source !== undefined && (isCopy || sortOf(source) !== undefined)) return source;
    const asEntry = (one: Term): Term => {
      if (one.kind !== "pure" || one.name !== "when") return pure("entry", [project(one, "0"), project(one, "1")]);
      return { ...one, args: one.args.map((part, i) => (i === 0 ? asEntry(part) : part)) };
    };
    const items = kept.flatMap((arg) => itemsOf(arg, kept.length === 1));
    return pure(kind, kind === "map" || kind === "record" ? items.map(asEntry) : items);
  };
  const view = (name: string, over: Term): Term | undefined => {
    const list = convert(over);
    const kind = containerOf(list);
    const { value, conditions } = turnOf(list, loops++);
    const what = name.slice(name.indexOf(".") + 1);
    if (kind === "map")
      return listOf({ value: what === "entries" ? value : project(value, what === "keys" ? "0" : "1"), conditions });
    if (kind === "set" && !name.startsWith("Object"))
      return listOf({ value: what === "entries" ? pure("array", [value, value]) : value, conditions });
    return kind === "array" && what === "values" ? listOf({ value, conditions }) : undefined;
  };
  const not = (term: Term): Term => pure("!", [term]);
  const some = ({ conditions }: Turn, test: Term): Term =>
    conditions.reduceRight((inner, one) => {
      const loop = loopOf(one);
      return loop ? pure(".some", [loop.of, inner]) : sortOf(one) ? inner : pure("&&", [one, inner]);
    }, test);
  const lacks = (term: Term, name: string): boolean =>
    term.kind === "read" &&
    term.cell.keys.length === 1 &&
    role.handlers
      .flatMap((one) => one.body?.effects ?? [])
      .every((effect: Effect) => {
        if (effect.kind !== "write" || effect.cell.field !== term.cell.field) return true;
        const { value, cell } = effect;
        if (cell.keys[1] !== undefined) return ![undefined, name].includes(writtenKey(cell.keys[1]));
        if (value === undefined || cell.keys.length === 0) return value === undefined || subterms(value).length === 0;
        return value.kind === "record" && value.spreads.length === 0 && !(name in value.fields);
      });

  const call = (term: Extract<Term, { kind: "pure" }>): Term | undefined => {
    const { name, args } = term;
    const [first, second, third] = args;
    if (first === undefined) return undefined;
    if (name === "array" && second === undefined && sortOf(first) !== undefined) return convert(first);
    if (comprehensionOf(term) !== undefined) return collection(name, args);
    if (/^(Object)?\.(keys|values|entries)$/.test(name)) return view(name, first);
    if (name === "Array.from" && second === undefined) return collection("array", [pure("spread", [first])]);
    if (name === "Object.fromEntries") return collection("record", [pure("spread", [first])]);
    if (isFused(first) && /^\.\w+$/.test(name) && second === undefined && !LISTS.has(name))
      return project(convert(first), name.slice(1));
    if (second === undefined) return undefined;
    if (name === "[]" && isFused(first) && second.kind === "literal")
      return project(convert(first), String(writtenKey(second)));
    if (name === ".toSorted" && second.kind === "literal") return pure(name, [convert(first)]);
    if (name === "?:" && third?.kind === "literal" && second.kind === "element" && first.kind === "configuration")
      return variableIn([second], first) === undefined ? undefined : convert(second);
    if (![".map", ".filter", ".flatMap", ".some", ".every"].includes(name)) return undefined;
    const turn = turnFor(first, [second]);
    const result = convert(second);
    if (name === ".some") return some(turn, result);
    if (name === ".every") return not(some(turn, not(result)));
    if (name === ".filter") return listOf({ ...turn, conditions: [...turn.conditions, result] });
    const inner = name === ".map" ? { value: result, conditions: [] } : turnOf(result, loops++);
    return listOf({ value: inner.value, conditions: [...turn.conditions, ...inner.conditions] });
  };
  const convert: (term: Term) => Term = memoise((term) => {
    if (term.kind === "element" && isDerived(term.of)) return turnOf(convert(term.of), term.loop).value;
    if (term.kind === "configuration") return withFacts(role, term);
    const mapped = (term.kind === "pure" ? call(term) : undefined) ?? mapTerm(term, convert, cellOf);
    if (term.kind !== "record" || mapped.kind !== "record") return mapped;
    const fields = Object.entries(mapped.fields).map(([name, value]): readonly [string, Term] => {
      const [own = value, ...by] = value.kind === "pure" && value.name === "overridden" ? value.args : [];
      const isKept = by.every((one) => lacks(one, name));
      return [name, isKept ? own : pure("last defined", [own, ...by])];
    });
    return fields.every(([name, value]) => mapped.fields[name] === value)
      ? mapped
      : { ...mapped, fields: Object.fromEntries(fields) };
  });

  if (termsIn(body).every((term) => convert(term) === term)) return body;
  const expanded = new Map<Condition, Map<number | undefined, readonly Condition[]>>();
  const guardOf = (guard: readonly Condition[], owner: object): readonly Condition[] =>
    guard.flatMap((condition) => {
      const { term, span } = condition;
      const isLoop = condition.ofLoop === true && isDerived(term);
      const loop = isLoop ? variableIn(termsIn(owner), term) : undefined;
      const known = expanded.get(condition) ?? new Map<number | undefined, readonly Condition[]>();
      expanded.set(condition, known);
      const split = (one: Term): readonly Condition[] => {
        const source = sortOf(one) === undefined ? loopOf(one)?.of : one;
        if (source === undefined) return [{ term: one, negated: false, span }];
        return source.kind === "configuration" ? [] : [{ ...condition, term: source }];
      };
      const found =
        known.get(loop) ??
        (isLoop
          ? turnOf(convert(term), loop ?? loops++).conditions.flatMap(split)
          : [convert(term) === term ? condition : { ...condition, term: convert(term) }]);
      known.set(loop, found);
      return found;
    });
  const converted = mapData(body, (one, visit) => {
    if (isTerm(one)) return convert(one);
    if ("aspect" in one) return cellOf(one as Cell);
    if (!("guard" in one) || one.guard === undefined) return undefined;
    const { guard, ...rest } = one;
    return { ...(visit(rest) as object), guard: guardOf(guard as readonly Condition[], one) };
  });
  const used = new Set(
    termsIn(converted).flatMap((term) => termsWithin(term).map((one) => one.kind === "read" && one.cell)),
  );
  const listed = new Set(converted.reads.map(({ cell }) => cell));
  const made = [...origins].filter(([cell]) => used.has(cell) && !listed.has(cell));
  if (made.length === 0) return converted;
  const more = new Map<Access, readonly Access[]>();
  const withMade = (access: Access): readonly Access[] => {
    const origin = origins.get(access.cell) ?? access.cell;
    const all = more.get(access) ?? [
      access,
      ...made.flatMap(([cell, from]) => (from === origin ? [{ ...access, cell }] : [])),
    ];
    more.set(access, all);
    return all;
  };
  return mapData(converted, (one) => {
    if (isTerm(one)) return one;
    const isAccesses =
      Array.isArray(one) &&
      one.every((part: object) => typeof part === "object" && "cell" in part && !("kind" in part));
    return isAccesses ? (one as readonly Access[]).flatMap(withMade) : undefined;
  });
}

function withFacts(role: Role, term: Extract<Term, { kind: "configuration" }>): Term {
  if (/\.(size|length)$/.test(term.path)) return { ...term, gives: "number", isCount: true };
  const type = term.path === `this.${term.field}` ? findStateField(role, term.field)?.type : undefined;
  const gives = Number.isFinite(Number(type)) ? "number" : type;
  return gives === "number" || gives === "string" || gives === "bigint" || gives === "boolean"
    ? { ...term, gives }
    : term;
}

function isAll(term: Term): boolean {
  return term.kind === "read" && (term.cell.aspect === "order" || term.cell.aspect === "entries");
}

function isTerm(one: object): one is Term {
  return "kind" in one && KINDS.has(String(one.kind));
}

function termsIn(data: object): readonly Term[] {
  const found: Term[] = [];
  mapData(data, (one) => (isTerm(one) ? (found.push(one), one) : undefined));
  return found;
}

/** Copies plain data, keeping shared objects shared. `replace` returns undefined to continue inside an object. */
function mapData<T extends object>(data: T, replace: (one: object, visit: (one: unknown) => unknown) => unknown): T {
  const known = new Map<object, unknown>();
  const visit = (one: unknown): unknown => {
    if (typeof one !== "object" || one === null || isSpan(one)) return one;
    const parts = (): unknown =>
      Array.isArray(one)
        ? one.map(visit)
        : Object.fromEntries(Object.entries(one).map(([name, part]) => [name, visit(part)]));
    const found = known.get(one) ?? replace(one, visit) ?? parts();
    known.set(one, found);
    return found;
  };
  return visit(data) as T;
}
