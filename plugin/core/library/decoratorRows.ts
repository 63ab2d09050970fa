/** The decorators of packages that only record metadata, and so leave a class and its instances as they are. */
import { rows, type Entries } from "./pureRows.ts";
import type { Row } from "./row.ts";

/** Stands for every such decorator, and for what it returns. */
export const INERT_DECORATOR = "$inertDecorator";

/** The exports of `riven` that are decorators. `@pure(wrapper)` also names an export, but it applies the author's function. */
export const DECORATORS: ReadonlySet<string> = new Set([
  ...["Role", "On", "Ask", "Every", "After", "OnStart", "OnRecover"],
  ...["Durable", "Fifo", "Forget", "Determines", "Invariant"],
]);

const METADATA: Row = { class: "memory", primitive: "metadata" };

/** The decorator factories of `@nestjs/common`. */
export const NEST_DECORATORS = `Injectable Controller Inject Optional Module Global Catch SetMetadata Version
  Get Post Put Patch Delete All Head Options HttpCode Header Body Param Query Headers
  UseGuards UsePipes UseFilters UseInterceptors`;

/** The members that store their second argument, where `Reflect.getMetadata` finds it. */
export const STORES_METADATA: ReadonlySet<string> = new Set([
  "Reflect.defineMetadata",
  "Reflect.metadata",
  "@nestjs/common#SetMetadata",
]);

export const DECORATOR_ROWS: Entries = [
  ...rows("", "$decorate", { class: "memory", primitive: "decorate" }),
  ...rows("", `${INERT_DECORATOR} riven#inert Reflect.defineMetadata Reflect.metadata`, METADATA),
  ...rows("@nestjs/common#", `${NEST_DECORATORS} applyDecorators`, METADATA),
  ...rows("", "Reflect @nestjs/common#", { class: "namespace" }),
];
