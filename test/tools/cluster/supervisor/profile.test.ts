import type { Profiler } from "node:inspector";
import { summariseProfile } from "../../../../tools/cluster/supervisor/profile.ts";

function call(
  id: number,
  functionName: string,
  url: string,
  hitCount: number,
  ...children: number[]
): Profiler.ProfileNode {
  return { id, hitCount, children, callFrame: { functionName, url, scriptId: "0", lineNumber: 0, columnNumber: 0 } };
}

test("attributes samples to their file or their caller's, and ignores idle time", () => {
  expect(
    summariseProfile([
      call(1, "(root)", "", 0, 2, 3, 4, 8),
      call(2, "(idle)", "", 500),
      call(3, "(garbage collector)", "", 4),
      call(4, "voted", "file:///project/voting/protocol.ts", 1, 5, 7),
      call(5, "write", "file:///project/codec/encoder.ts", 2, 6),
      call(6, "", "", 7),
      call(7, "count", "file:///project/voting/protocol.ts", 2),
      call(8, "post", "node:inspector", 1, 9),
      call(9, "dispatch", "", 50),
    ]),
  ).toEqual([
    { place: "codec/encoder.ts", samples: 9 },
    { place: "(garbage collector)", samples: 4 },
    { place: "voting/protocol.ts", samples: 3 },
  ]);
});
