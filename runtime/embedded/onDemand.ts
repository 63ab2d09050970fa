/** A module that is imported when it is first needed, unless code that has imported it statically has set `module`. */
export class OnDemand<Module> {
  module: Module | undefined;

  constructor(private readonly importModule: () => Promise<Module>) {}

  async load(): Promise<Module> {
    return (this.module ??= await this.importModule());
  }
}
