/** The files that must agree with the tag of a release. */
export interface ReleaseSources {
  /** The version in each manifest, by its path. */
  readonly versions: Readonly<Record<string, string>>;
  readonly changelog: string;
}

/** Returns the changelog's section for a tag such as `v0.1.0`, or the reason why that tag must not be published. */
export function readReleaseNotes(
  tag: string,
  { versions, changelog }: ReleaseSources,
): { readonly notes: string } | { readonly problem: string } {
  for (const [path, version] of Object.entries(versions)) {
    if (tag !== `v${version}`) return { problem: `The tag is ${tag}, but ${path} has version ${version}.` };
  }
  const version = tag.slice(1);
  const section = changelog.split(/^## /m).find((text) => text.startsWith(`${version}\n`));
  if (section === undefined) return { problem: `CHANGELOG.md needs a section with the heading "## ${version}".` };
  return { notes: `${section.slice(version.length).trim()}\n` };
}
