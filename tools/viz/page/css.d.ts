/** Style sheets come as text; the bundler has made them small. */
declare module "*.css" {
  const css: string;
  export default css;
}
