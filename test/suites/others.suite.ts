import { importSuite } from "./importSuite.ts";

importSuite("others");
