import { importSuite } from "./importSuite.ts";

importSuite("cli");
