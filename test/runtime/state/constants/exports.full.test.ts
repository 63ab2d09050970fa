/** The compiler accepts these fixtures, because the runtime stops the change that their exports make. */
import { readFixture } from "../../../support/fixtures.ts";
import { isStopped } from "../../../support/startedProtocol.ts";

it.each([
  ["export-narrows-an-unknown-argument", "protocol.install(new protocol.Tuner());"],
  [
    "export-of-a-class-that-acquires-a-table",
    "const limiter = new protocol.Limiter(); limiter.attach(); limiter.tune(9);",
  ],
  ["export-of-a-class-that-the-role-uses", "new protocol.Limiter().tune(9);"],
  ["export-of-a-pure-lookup", "protocol.commandOf('tune')(9);"],
  ["export-returns-a-record-with-a-method", "protocol.admin().tune(9);"],
  ["export-returns-a-singleton", "protocol.getSettings().raise();"],
  ["export-selects-its-target", "protocol.goLive(); protocol.raise();"],
  ["export-shared-with-a-role", "protocol.limit(true);"],
  ["export-with-a-helper-that-is-reached-elsewhere", "protocol.apply({ force: true });"],
  ["export-with-a-shared-helper", "protocol.arm(); protocol.raise();"],
  ["exported-object-sets-its-own-salt", "protocol.settings.use('a');"],
])("starts %s, unless the application has run `%s`", (name, application) => {
  const fixture = readFixture(name);
  expect([isStopped(fixture), isStopped(fixture, application)]).toEqual([false, true]);
});
