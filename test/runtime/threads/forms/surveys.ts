import { Ask, pure, Service } from "riven";
import { z } from "zod";

export const complain = pure(async (text: string): Promise<readonly string[]> => {
  const { error } = await z.string().min(3).safeParseAsync(text);
  return error?.issues.map(({ message }) => message) ?? [];
});

/** It stands for a package's function with a random salt, which no analysis reads. */
const salt = pure((): string => z.core.util.randomString(20));

function depthOf(value: unknown): number {
  return Array.isArray(value) ? 1 + depthOf(value[0]) : 0;
}

const measure = pure((text: string): number => depthOf(JSON.parse(text)));
const tryToMeasure = pure((text: string): number => {
  try {
    return depthOf(JSON.parse(text));
  } catch {
    return -1;
  }
});

@Service()
export class Surveys {
  @Ask() async submit(text: string): Promise<readonly string[]> {
    return await complain(text);
  }

  @Ask() measure(text: string): readonly number[] {
    return [tryToMeasure(text), measure(text)];
  }

  @Ask() draw(): string {
    return salt();
  }
}
