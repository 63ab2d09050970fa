/** The parts of README.md that the site's home page repeats, as Markdown. */
export interface Excerpts {
  readonly example: string;
  /** The measured gain, which `npm run bench -- threads` writes. */
  readonly gain: string;
  readonly installation: string;
}

export function excerptsOf(readme: string): Excerpts {
  const find = (name: string, pattern: RegExp): string => {
    const excerpt = pattern.exec(readme)?.[1];
    if (excerpt === undefined) throw new Error(`README.md lacks the ${name} that the home page shows.`);
    return excerpt.trim();
  };
  return {
    example: find("example", /^## A service\n([^]*?^```ts\n[^]*?^```)$/m),
    gain: find("gain", /<!-- gain -->([^]*?)<!-- \/gain -->/),
    // The block that installs the package, with the paragraph before it.
    installation: find("installation", /\n\n((?:.+\n)+\n```sh\nnpm install [^]*?^```)$/m),
  };
}
