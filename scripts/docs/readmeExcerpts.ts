/** The site's home page repeats parts of README.md, so that their examples and figures exist once, and are tested. */

/** The block that installs the package, with the paragraph before it. */
const INSTALLATION = /\n\n((?:.+\n)+\n```sh\nnpm install [^]*?^```)$/m;

/** Replaces each line `<!-- README: name -->` with the README's section of that name, or with its `installation`. */
export function withReadmeExcerpts(home: string, readme: string): string {
  return home.replace(/^<!-- README: (.+) -->$/gm, (_, name: string) => {
    const excerpt = name === "installation" ? INSTALLATION.exec(readme)?.[1] : sectionOf(readme, name);
    if (excerpt === undefined) throw new Error(`README.md lacks "${name}", which docs/index.md shows.`);
    return relocateLinks(excerpt.trim());
  });
}

function sectionOf(readme: string, title: string): string | undefined {
  return readme.split(/^(?=## )/m).find((section) => section.startsWith(`## ${title}\n`));
}

/** The home page is served at the root, where its links start, but its images are found from its file in `docs`. */
function relocateLinks(markdown: string): string {
  return markdown.replace(/(!?)\[[^[\]]*\]\((?![a-z]+:|#)/g, (start, image: string) => start + (image ? "../" : "/"));
}
