/** The links in the header of the site and of the playground. */
export const SECTIONS = [
  { text: "Tutorial", link: "/docs/tutorial/" },
  { text: "Guides", link: "/docs/guides/scale-a-leader.html" },
  { text: "Concepts", link: "/docs/concepts/execution-model.html" },
  { text: "Reference", link: "/docs/reference/language-rules.html" },
  { text: "Diagnostics", link: "/docs/diagnostics/README.html" },
  { text: "Samples", link: "/samples/README.html" },
];
