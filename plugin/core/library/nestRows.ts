/**
 * The rows for the HTTP exceptions of `@nestjs/common`. An exception keeps an argument that is an object, so only
 * primitives are accepted:
 *
 *     throw new NotFoundException(m.id); // exact
 *     throw new NotFoundException({ id: m.id }); // opaque
 */
import { anything, primitive, takesAll } from "./operands.ts";
import { pure, rows, type NamedRows } from "./pureRows.ts";

/** The class of all these exceptions. The analysis recognises the errors of the library by this ending. */
const CLASS = "NestHttpError";

const EXCEPTIONS = `BadGateway BadRequest Conflict Forbidden GatewayTimeout Gone InternalServerError MethodNotAllowed
  NotAcceptable NotFound NotImplemented PayloadTooLarge PreconditionFailed RequestTimeout ServiceUnavailable Unauthorized
  UnprocessableEntity UnsupportedMediaType Http`.replaceAll(/\w+/g, "$&Exception");

export const NEST_ROWS: NamedRows = [
  ...rows("@nestjs/common#", EXCEPTIONS, { class: "namespace" }),
  ...rows(
    "new @nestjs/common#",
    EXCEPTIONS,
    pure({ instance: CLASS }, undefined, { applies: takesAll(anything, primitive) }),
  ),
  ...rows(
    `${CLASS}.prototype.`,
    "name message",
    pure("string", () => true, { getter: true }),
  ),
];
