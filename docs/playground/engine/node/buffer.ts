/** The package `buffer`, corrected where it differs from Node's class. */
import { Buffer as Packaged } from "buffer/index.js";

export const Buffer = Packaged as unknown as BufferConstructor;

type Method = (this: Uint8Array, ...args: unknown[]) => unknown;

function override(holder: unknown, name: string, create: (original: Method) => Method): void {
  Reflect.set(holder as object, name, create(Reflect.get(holder as object, name) as Method));
}

// The package reads a property of its argument, which the membrane would record as an access.
override(Buffer, "isBuffer", () => (value) => value instanceof Buffer);

override(Buffer, "isEncoding", (original) => {
  return function (name) {
    return name === "base64url" || original.call(this, name);
  };
});

/** The package replaces each byte of a truncated character, where Node replaces all of them at once. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

override(Buffer.prototype, "toString", (original) => {
  return function (encoding, ...range) {
    if (encoding === undefined || encoding === "utf8" || encoding === "utf-8")
      return decoder.decode(Buffer.from(original.call(this, "latin1", ...range) as string, "latin1"));
    if (encoding !== "base64url") return original.call(this, encoding, ...range);
    const text = original.call(this, "base64", ...range) as string;
    return text.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  };
});

/** The package decodes both alphabets of Base64, but knows only one name. */
function acceptingBase64Url(original: Method): Method {
  return function (value, ...rest) {
    return original.call(this, value, ...rest.map((one) => (one === "base64url" ? "base64" : one)));
  };
}

override(Buffer, "from", acceptingBase64Url);
override(Buffer, "byteLength", acceptingBase64Url);
override(Buffer.prototype, "write", acceptingBase64Url);

for (const name of ["equals", "copy", "indexOf", "lastIndexOf"])
  override(Buffer.prototype, name, (original) => {
    return function (other, ...rest) {
      const given = other instanceof Uint8Array ? Buffer.from(other.buffer, other.byteOffset, other.length) : other;
      return original.call(this, given, ...rest);
    };
  });

export const isAscii = (bytes: Uint8Array): boolean => bytes.every((byte) => byte < 0x80);

export const isUtf8 = (bytes: Uint8Array): boolean => Buffer.from(decoder.decode(bytes)).equals(bytes);

export function transcode(bytes: Uint8Array, source: BufferEncoding, target: BufferEncoding): Buffer {
  return Buffer.from(Buffer.from(bytes).toString(source), target);
}
