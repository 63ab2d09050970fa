import { FileLog } from "../../../../../runtime/parts/durable/storage/fileLog.ts";
import { StoredLog } from "../../../../../runtime/parts/durable/storage/storedLog.ts";
import { temporaryDirectory } from "../../../../../runtime/parts/durable/storage/temporaryDirectory.ts";

it.each([
  ["while it closes", false],
  ["after it has closed", true],
])("neither writes nor acknowledges a record that is appended %s", async (_when, waitsForClose) => {
  const directory = temporaryDirectory("riven-log-");
  const [onFailure, acknowledge] = [jest.fn(), jest.fn()];
  try {
    const log = new FileLog(directory.path, { onFailure });
    log.recover();
    log.append(Uint8Array.of(1));
    const closed = log.close();
    if (waitsForClose) await closed;
    log.append(Uint8Array.of(2));
    log.sync(acknowledge);
    await Promise.all([closed, log.close()]);
    expect(Array.from(new StoredLog(directory.path), (record) => [...record])).toEqual([[1]]);
    expect([onFailure.mock.calls, acknowledge.mock.calls]).toEqual([[], []]);
  } finally {
    directory.release();
  }
});
