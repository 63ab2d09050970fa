/**
 * The decorators of packages that only record metadata, and so leave a class and its instances as they are. The rows
 * let a role carry one such as `@Injectable()`, although the analysis cannot read its code:
 *
 *     import { Injectable } from "@nestjs/common";
 *     @Injectable() @Service() export class Accounts {}
 */
import { rows, type NamedRows } from "./pureRows.ts";
import type { Row } from "./row.ts";

/** Stands for every such decorator, and for what it returns. */
export const INERT_DECORATOR = "$inertDecorator";

/**
 * The exports of `riven` that are decorators. `@pure(wrapper)` also names an export, but it applies the author's
 * function.
 */
export const DECORATORS: ReadonlySet<string> = new Set([
  ...["Role", "Service", "On", "Ask", "Every", "After", "OnStart", "OnRecover"],
  ...["Durable", "Fifo", "Determines", "Invariant", "Stage"],
]);

const METADATA: Row = { class: "memory", primitive: "metadata" };

/** The decorator factories of `@nestjs/common`. */
export const NEST_DECORATORS = `Injectable Controller Inject Optional Module Global Catch SetMetadata Version
  Get Post Put Patch Delete All Head Options HttpCode Header Body Param Query Headers
  UseGuards UsePipes UseFilters UseInterceptors`;

/**
 * The decorator factories for the properties of DTOs, by package. Each package later calls the functions among their
 * arguments.
 */
export const DTO_DECORATORS: ReadonlyMap<string, string> = new Map([
  ["class-transformer", "Exclude Expose Transform Type"],
  [
    "class-validator",
    `Allow IsDefined IsOptional ValidateIf ValidateNested ValidatePromise IsLatLong IsLatitude IsLongitude Equals
    NotEquals IsEmpty IsNotEmpty IsIn IsNotIn IsDivisibleBy IsPositive IsNegative Max Min MinDate MaxDate Contains
    NotContains IsAlpha IsAlphanumeric IsDecimal IsAscii IsBase64 IsByteLength IsCreditCard IsCurrency IsEmail
    IsFQDN IsFullWidth IsHalfWidth IsVariableWidth IsHexColor IsHexadecimal IsMACAddress IsIP IsPort IsISBN IsISIN
    IsISO8601 IsJSON IsJWT IsLowercase IsMobilePhone IsISO31661Alpha2 IsISO31661Alpha3 IsISO31661Numeric IsMongoId
    IsMultibyte IsSurrogatePair IsUrl IsUUID IsFirebasePushId IsUppercase Length MaxLength MinLength Matches
    IsPhoneNumber IsMilitaryTime IsHash IsISSN IsDateString IsBooleanString IsNumberString IsBase32 IsBIC
    IsBtcAddress IsDataURI IsEAN IsEthereumAddress IsHSL IsIBAN IsIdentityCard IsISRC IsLocale IsMagnetURI
    IsMimeType IsOctal IsPassportNumber IsPostalCode IsRFC3339 IsRgbColor IsSemVer IsStrongPassword IsTimeZone
    IsBase58 IsTaxId IsISO4217CurrencyCode IsISO6391 IsBoolean IsDate IsNumber IsEnum IsInt IsString IsArray
    IsObject ArrayContains ArrayNotContains ArrayNotEmpty ArrayMinSize ArrayMaxSize ArrayUnique IsNotEmptyObject
    IsInstance`,
  ],
]);

/** The members that store their second argument, where `Reflect.getMetadata` finds it. */
export const STORES_METADATA: ReadonlySet<string> = new Set([
  "Reflect.defineMetadata",
  "Reflect.metadata",
  "@nestjs/common#SetMetadata",
]);

export const DECORATOR_ROWS: NamedRows = [
  ...rows("", "$decorate", { class: "memory", primitive: "decorate" }),
  ...rows("", `${INERT_DECORATOR} riven#inert Reflect.defineMetadata Reflect.metadata`, METADATA),
  ...rows("@nestjs/common#", `${NEST_DECORATORS} applyDecorators`, METADATA),
  ...[...DTO_DECORATORS].flatMap(([name, members]) => [
    ...rows(`${name}#`, members, METADATA),
    ...rows(name, "#", { class: "namespace" }),
  ]),
  ...rows("", "Reflect @nestjs/common#", { class: "namespace" }),
];
