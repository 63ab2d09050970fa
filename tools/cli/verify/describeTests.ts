import { type Colours, count, wrap } from "../../../plugin/diagnostics/index.ts";
import type { TestedService } from "../../build/testOnThreads.ts";

/**
 * Returns the text and JSON about the tests of plain services on threads, except for diagnostics.
 *
 * @param folder As the user would type it.
 */
export function describeTests(
  tested: readonly TestedService[],
  folder: string,
  colours: Colours,
): { readonly text: string; readonly result: readonly object[] } {
  const record = `riven verify ${folder} -- npm test`;
  const describe = (service: TestedService): readonly string[] => {
    const { name, report, cached } = service;
    if (report === undefined)
      return [`not tested: ${name} has \`isolated\`, so it gets no generated calls. Record some with ${record}.`];
    if (report.difference !== undefined || report.recorded + report.generated === 0)
      return report.difference === undefined ? [`not tested: no call of ${name} was compared.`] : [];
    const { recorded, generated, neverReturned } = report;
    const kinds = Object.entries({ recorded, generated }).filter(([, calls]) => calls > 0);
    const calls = kinds.map(([kind, number]) => count(number, `${kind} call`)).join(" and ");
    const answered = `${name} answered ${calls} alike on one thread and on two${cached ? " (cached)" : ""}.`;
    if (neverReturned.length === 0) return [`${colours.green("tested")}: ${answered}`];
    const failing = new Intl.ListFormat("en").format(neverReturned.map((method) => `${name}.${method}`));
    const help = recorded === 0 ? "To add the calls of your tests, run" : "Add a test that makes such a call, and run";
    return [
      `${colours.red("not tested")}: ${failing} never completed. Apart from that, ${answered} ${help} ${record}.`,
    ];
  };
  const result = tested.map((service) => {
    const { inputs: _inputs, ...details } = service.report ?? { inputs: [] };
    return { name: service.name, verdict: verdictOf(service), cached: service.cached, ...details };
  });
  return {
    text: tested
      .flatMap(describe)
      .map((line) => wrap(line))
      .join("\n"),
    result,
  };
}

export function verdictOf({ report }: TestedService): "tested" | "not tested" | "counterexample" {
  if (report?.difference !== undefined) return "counterexample";
  return report === undefined || report.recorded + report.generated === 0 || report.neverReturned.length > 0
    ? "not tested"
    : "tested";
}
