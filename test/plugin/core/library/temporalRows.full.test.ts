import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const ANY_KEY = "{ main: { into: 3 } }";
const storing = (value: string): string => `private readonly ends = new Map<string, string>();
  private readonly days = new Map<string, Temporal.PlainDate>();
  private readonly first = Temporal.PlainDate.from("2030-01-01");
  @Ask() put({ id }: { id: string }): string {
    const old = this.ends.get(id); this.ends.set(id, String(${value}));
    const day = this.days.get(id) ?? this.first; this.days.set(id, day.add({ days: 1 }));
    return String(old) + day.toString();
  }`;

it("partitions a role that computes with Temporal", async () => {
  const values = [
    'TERM.total("days")',
    "new Temporal.PlainDate(2030, 1, 31).add(TERM).add({ months: id.length }).dayOfWeek",
    '`${Temporal.Instant.fromEpochMilliseconds(Date.now()).toZonedDateTimeISO("Asia/Tokyo").startOfDay()}`',
    'Temporal.PlainDate.compare("2030-01-01", Temporal.PlainDate.from({ year: 2030, month: 1, day: 2 }))',
  ];
  const top = "const TERM = Temporal.Duration.from({ days: 30 });";
  await expectVerified(storing(`[${values.join()}].join()`), ANY_KEY, top);
});

it.each([
  ["Temporal.Now.instant()", ""],
  ["Now.plainDateISO()", "const { Now } = Temporal;"],
  ["T.Now.instant()", "const T = Temporal;"],
  ["read(Temporal)", "const read = ({ Now }: typeof Temporal) => Now.instant();"],
  ["globalThis.Temporal['Now'].timeZoneId()", ""],
])("refuses the clock in `%s`", (value, top) => {
  expect(codesOf(storing(value), ANY_KEY, top)).toContain("RVN102");
});
