/** The table of diagnostic codes. The explanation and the examples of each code are in docs/diagnostics. */

/** An error stops the build, and warnings and hints do not. */
export type Severity = "error" | "warning" | "hint";

const GROUPS = ["language", "decoupling", "partitioning", "plan"] as const;
export type CodeGroup = (typeof GROUPS)[number];

export type Reach =
  /** Only the construct itself, such as a comparison. */
  | "itself"
  /** Also code that depends on it, such as the methods of a class whose base is unknown. */
  | "dependents"
  /** Also distant uses: a socket is reported where it is created, but is opaque wherever a handler uses it. */
  | "uses"
  /** Any code: `eval` may change anything, and an unknown reply makes the code after it seem unreachable. */
  | "everything";

/**
 * The properties that all diagnostics with one code share. If a code has several messages, the label and the help fit
 * the most common one, and the others bring their own.
 */
export interface DiagnosticEntry {
  /** A stable name in kebab case. */
  readonly name: string;
  readonly severity: Severity;
  /** The first digit of the code gives the group, unless the entry names another. */
  readonly group: CodeGroup;
  /** The text beside the underlined span, for diagnostics that have no label of their own. */
  readonly label: string;
  /** One sentence that says what to change, for diagnostics that have no help of their own. */
  readonly help: string;
  /**
   * How far the reported construct makes code opaque. The default is `dependents` for an error, and otherwise nowhere.
   */
  readonly obscures?: Reach;
  /** The diagnostic reports opaque code, so one that reports the cause of that opacity replaces it. */
  readonly reportsOpacity?: true;
  /** The author may know that this error cannot occur, or does no harm. A comment with a reason then disables it. */
  readonly isWaivable?: true;
}

const entries = {
  RVN100: {
    name: "does-not-type-check",
    severity: "error",
    label: "TypeScript rejects this",
    help: "fix the error; `npx tsc --noEmit` lists all TypeScript errors.",
  },
  RVN101: {
    name: "foreign-promise",
    severity: "error",
    label: "no message or timer of the protocol settles this promise",
    help: "keep a private store in a `@Durable()` field. Reach a database or another service through a `port`.",
  },
  RVN102: {
    name: "nondeterministic",
    severity: "error",
    label: "this is not deterministic",
    help: "use a recorded input, such as `Date.now()` or `Math.random()`, or pass the value to the constructor, in a parameter without a default.",
  },
  RVN103: {
    name: "input-or-output",
    severity: "error",
    obscures: "uses",
    label: "handlers cannot perform I/O",
    help: "move the I/O behind a `port`.",
  },
  RVN105: {
    name: "locale-dependent",
    severity: "warning",
    label: "the result differs between machines",
    help: "use a locale-independent operation, such as `<`, `toUpperCase`, `toISOString` or a UTC method.",
  },
  RVN106: {
    name: "static-state",
    severity: "error",
    label: "this exists once per process, not once per node",
    help: "use a private instance field, or a module constant if the value never changes. Remove the `getInstance` of a singleton, because each node creates its own objects.",
  },
  RVN108: {
    name: "module-state",
    severity: "error",
    label: "this variable exists once per process",
    help: "store the value in a private field, or pass it to the handlers that need it.",
  },
  RVN109: {
    name: "hash-private",
    severity: "error",
    obscures: "uses",
    label: "the runtime cannot reach this field by its name",
    help: "use the `private` modifier instead of `#`.",
  },
  RVN110: {
    name: "not-a-message",
    severity: "error",
    label: "this sends no message",
    help: "add `@On()` to the method, or send a message whose handler calls it.",
  },
  RVN111: {
    name: "public-field",
    severity: "warning",
    label: "other code can assign this field",
    help: "make the field private, or `readonly` if other code only reads or calls it.",
  },
  RVN112: {
    name: "invalid-handler",
    severity: "error",
    label: "a message cannot supply this",
    help: "take one required payload object and then the sender, or take no sender and list the `parameters` in the decorator.",
  },
  RVN113: {
    name: "invalid-stage",
    severity: "error",
    label: "not allowed in a stage",
    help: "declare the stage as a method of the role that takes plain data and returns nothing.",
  },
  RVN120: {
    name: "decorator-misused",
    severity: "error",
    label: "this decorator does not apply here",
    help: "remove the decorator that does not apply.",
  },
  RVN121: {
    name: "payload-not-plain",
    severity: "error",
    label: "this is not serializable",
    help: "send plain data: the message of an `Error`, an id for a `Ref`, an object literal for an instance. Omit a function from the type.",
  },
  RVN122: {
    name: "state-not-plain",
    severity: "error",
    obscures: "uses",
    label: "the runtime cannot track this field",
    help: "store the data itself, in a collection or in an instance of your own class. Store a value of a package, such as a decimal, as a string, and compute with it in a `pure` function. Wrap a logger or a metric in `sink`, and give its field the type `Sink<T>`. Put a database or a socket behind a `port`.",
  },
  RVN125: {
    name: "ref-as-data",
    severity: "error",
    label: "a `Ref` is a handle, not data",
    help: "store `ref.id`, and look the node up with `.at(id)` on its `peers`.",
  },
  RVN126: {
    name: "object-key",
    severity: "error",
    label: "this collection compares objects by identity",
    help: "use a string, number, bigint or boolean as the key, such as the object's id.",
  },
  RVN128: {
    name: "code-at-run-time",
    severity: "error",
    obscures: "everything",
    label: "this code is only known at run time",
    help: "write the code in the source, or import it statically.",
  },
  RVN130: {
    name: "role-not-exported",
    severity: "warning",
    label: "generated code cannot import this class",
    help: "export the class.",
  },
  RVN131: {
    name: "role-shape",
    severity: "error",
    label: "this is not an abstract method",
    help: "declare only abstract methods, and put the rest in an application class that extends the role.",
  },
  RVN132: {
    name: "threshold-fires-again",
    severity: "hint",
    label: "this test gives the same result after a duplicate",
    help: "record the decision: delete the entry, or add its key to a set that the handler checks first.",
  },
  RVN133: {
    name: "unusable-name",
    severity: "error",
    label: "this class needs a unique name",
    help: "give the class a name that no other role has.",
  },
  RVN138: {
    name: "foreign-base",
    severity: "warning",
    obscures: "dependents",
    label: "the compiler cannot analyse this base class",
    help: "extend a class of the project, or use this class outside the role.",
  },
  RVN140: {
    name: "timer-mismatch",
    severity: "error",
    label: "this timer needs exactly one handler",
    help: "give each timer exactly one `@After` handler with the same name.",
  },
  RVN144: {
    name: "lattice-misplaced",
    severity: "error",
    label: "a lattice needs its own `readonly` field",
    help: "create it in a `readonly` field, use a `GrowMap` for one per key, and send only its contents.",
  },
  RVN150: {
    name: "error-disabled",
    severity: "error",
    label: "no comment can disable this error",
    help: "remove the code from the comment, and fix the error.",
  },
  RVN151: {
    name: "invalid-disabling-comment",
    severity: "warning",
    label: "this has no effect",
    help: "use the code of a warning or hint, as `riven check` prints it, or remove it.",
  },
  RVN154: {
    name: "service-not-hosted",
    severity: "error",
    label: "only a hosted service can have this",
    help: "write `@Service({ hosted: true })`.",
  },
  RVN160: {
    name: "foreign-decorator",
    severity: "error",
    label: "this may change the class or its instances",
    help: "if the decorator only records metadata, wrap it in `inert`. Otherwise write its logic in the handler.",
  },
  RVN165: {
    name: "timer-lost-on-restart",
    severity: "error",
    label: "no `@OnRecover()` handler sets this timer again",
    help: "set the timer again in an `@OnRecover()` handler, for each stored entry that needs it.",
  },
  RVN166: {
    name: "unreachable-recovery",
    severity: "warning",
    label: "this runs only in a role with durable state",
    help: "mark the state that must survive with `@Durable()`, or use `@OnStart()`, which then runs after each restart too.",
  },
  RVN167: {
    name: "update-split-by-await",
    severity: "error",
    isWaivable: true,
    label: "no `@OnRecover()` handler finishes the update",
    help: "finish or undo it in an `@OnRecover()` handler, or make all writes on one side of the `await`.",
  },
  RVN170: {
    name: "sender-not-accepted",
    severity: "error",
    label: "the receiver does not accept this sender",
    help: "add the sending role to the type of `from`, as in `Ref<Client | Leader>`, or send to another handler.",
  },
  RVN171: {
    name: "no-reply",
    severity: "error",
    label: "this only sends a message, and has no result",
    help: "mark the receiving handler with `@Ask()`, or list it in the `asks` of its external role. Otherwise do not wait.",
  },
  RVN172: {
    name: "stale-check",
    severity: "warning",
    label: "what this reads may be outdated after the wait",
    help: "claim the entry before the `await`, or repeat the test after it.",
  },
  RVN173: {
    name: "unknown-senders",
    severity: "error",
    label: "the compiler cannot tell whether clients may call this",
    help: "write `external: true` in the decorator to admit clients, or `external: false` to admit only servers.",
  },
  RVN174: {
    name: "remote-error-class",
    severity: "error",
    label: "this is false for an error that another role has thrown",
    help: "export the class from a module of the protocol, test a property of the error, or give the request a `try` of its own.",
  },
  RVN175: {
    name: "decorated-reply",
    severity: "error",
    label: "an instance arrives as a record, including any property that a decorator such as `@Exclude()` would hide",
    help: "send a record with only the properties that the receiver may see.",
  },
  RVN179: {
    name: "not-restored",
    severity: "error",
    obscures: "itself",
    label: "a restart restores a copy, which is not identical to the constant",
    help: "compare a property that identifies the constant, such as its name, or store that property instead.",
  },
  RVN180: {
    name: "state-in-a-closure",
    severity: "warning",
    label: "the runtime cannot observe what this function changes",
    help: "keep the state in a field of the role, or in a property of an instance of a class.",
  },
  RVN181: {
    name: "unlisted-class",
    severity: "error",
    label: "handlers store instances of a class that is not listed here",
    help: "list the class, as in `@Durable({ classes: () => [Account] })`.",
  },
  RVN182: {
    name: "argument-not-copyable",
    severity: "error",
    label: "its class has an arrow member",
    help: "give the parameter a default value that creates the instance, or turn the arrow into a method.",
  },
  RVN183: {
    name: "divided-durable-object",
    severity: "error",
    label: "another component writes the same object",
    help: "move the handlers together, or keep the two parts in two durable fields.",
  },
  RVN184: {
    name: "constant-compared",
    severity: "warning",
    obscures: "itself",
    label: "a rewrite could change the result",
    help: "compare a property that identifies the constant, such as its name, or store that property instead.",
  },
  RVN185: {
    name: "opaque-role",
    severity: "warning",
    label: "this code may access any state and send any message",
    help: "replace it with code that the compiler can analyse.",
  },
  RVN186: {
    name: "logged-state-differs",
    severity: "hint",
    label: "the rewrite changes this value",
    help: "add up the values of all instances where you read the log, or report the changes to a metric behind `sink`.",
  },
  RVN187: {
    name: "durable-alias",
    severity: "error",
    obscures: "itself",
    label: "recovery replaces the objects of this field",
    help: "reach the durable field through `this` at each use, as a getter or an argument of a method does.",
  },
  RVN188: {
    name: "durable-state-in-a-closure",
    severity: "error",
    label: "a write in this function would bypass the log",
    help: "capture or pass only the key, and let the function look the entry up through `this`. If a package only sorts or selects here, use a method of `Array` instead.",
  },
  RVN189: {
    name: "binding-in-a-handler",
    severity: "error",
    label: "this call throws once the node has been constructed",
    help: "keep the result in a readonly field, and use the field here.",
  },
  RVN190: {
    name: "random-key",
    severity: "error",
    group: "partitioning",
    label: "this random key cannot be placed on its partition",
    help: "draw the id with `randomUUID()`, and use it unchanged as the key.",
  },
  RVN191: {
    name: "role-outside-the-protocol",
    severity: "error",
    obscures: "everything",
    label: "the compiler does not know what this role sends or replies",
    help: "declare the class with `@Role()`, in a module inside the protocol's folder.",
  },
  RVN192: {
    name: "package-without-loader",
    severity: "error",
    obscures: "itself",
    label: "this needs Riven's loader",
    help: "list `riven` among the `peerDependencies` of the package.",
  },
  RVN193: {
    name: "callback-to-sink",
    severity: "error",
    label: "this call passes a function",
    help: "run the function's code yourself, and pass only values to the sink.",
  },
  RVN194: {
    name: "invalid-port",
    severity: "error",
    label: "this cannot be a request",
    help: "wrap the repository, not the driver: give the port a method that takes plain data, does the whole operation, and returns a promise of plain data.",
  },
  RVN195: {
    name: "mutable-durable-data",
    severity: "error",
    obscures: "itself",
    label: "the runtime cannot freeze this data",
    help: "make the opaque code known with `pure`, `sink` or a port, or declare the data `readonly` throughout.",
  },
  RVN196: {
    name: "invalid-service",
    severity: "error",
    obscures: "itself",
    label: "a service cannot do this",
    help: "write `@Role()` in place of `@Service()`, and give the protocol a plan and a `run.ts`.",
  },
  RVN197: {
    name: "unawaited-handle",
    severity: "error",
    obscures: "itself",
    label: "this runs later, on the application's thread",
    help: "await the call, or call it through `sink` if its failure may be discarded.",
  },
  RVN198: {
    name: "changed-copy",
    severity: "error",
    obscures: "itself",
    label: "the sender would not see this",
    help: "return the new data, or change a copy.",
  },
  RVN199: {
    name: "error-event",
    severity: "error",
    obscures: "itself",
    label: "if this name is `error`, the plain class throws here when nothing listens",
    help: "throw the error, or give the event another name, such as `failed`. Pass a computed name as an argument of one fixed event.",
  },
  RVN201: {
    name: "shared-state",
    severity: "error",
    label: "this accesses shared state",
    help: "keep all handlers that use the field or the timer in one component.",
  },
  RVN205: {
    name: "value-not-forwarded",
    severity: "error",
    label: "this value cannot be forwarded",
    help: "compute plain data in a local before the moved statement.",
  },
  RVN206: {
    name: "separated-exception",
    severity: "error",
    label: "this may throw",
    help: "compute the value in a local before the moved statement.",
  },
  RVN208: {
    name: "state-in-shared-helper",
    severity: "error",
    label: "this is evaluated inside a shared helper",
    help: "compute the value in the handler and pass it as a parameter.",
  },
  RVN209: {
    name: "entangled-statement",
    severity: "error",
    label: "this cannot move with the statement",
    help: "put the moved effect in a statement of its own.",
  },
  RVN210: {
    name: "separated-fifo",
    severity: "error",
    label: "this must stay in order",
    help: "keep the role's `@Fifo` handlers in one component, and likewise all sends to them.",
  },
  RVN212: {
    name: "separated-opaque-code",
    severity: "error",
    reportsOpacity: true,
    label: "this code may access any field",
    help: "rewrite this code so that the compiler can analyse it.",
  },
  RVN213: {
    name: "separated-durable-write",
    severity: "error",
    label: "this write is durable",
    help: "keep the durable write and the messages that depend on it in one component.",
  },
  RVN215: {
    name: "stale-read-after-reply",
    severity: "error",
    label: "this can leave before the forward arrives",
    help: "keep the reader and the handler that forwards the update in one component.",
  },
  RVN216: {
    name: "interdependent-components",
    severity: "error",
    label: "this state is needed in both components",
    help: "keep every use of the field in one component.",
  },
  RVN218: {
    name: "order-dependent-update",
    severity: "error",
    label: "this update depends on the order of messages",
    help: "use an update that commutes, such as adding to a set.",
  },
  RVN220: {
    name: "order-dependent-read",
    severity: "error",
    label: "this can observe a late update",
    help: "test only for the presence of updates.",
  },
  RVN222: {
    name: "not-once-per-key",
    severity: "error",
    label: "this must happen once per key, with values that the key determines",
    help: "guard the effect with a `Set` of finished keys, and compute it from the key.",
  },
  RVN227: {
    name: "no-single-sequence",
    severity: "error",
    label: "this forward has no guaranteed order",
    help: "send all of the component's forwards from one component.",
  },
  RVN228: {
    name: "split-startup-handler",
    severity: "error",
    label: "this handler must run first",
    help: "write one such handler for each component.",
  },
  RVN230: {
    name: "stage-cannot-move",
    severity: "error",
    label: "this keeps the stage with its callers",
    help: "keep this code with the callers, and pass the stage what it needs as an argument.",
  },
  RVN241: {
    name: "entry-in-flight",
    severity: "error",
    label: "this could run before the entry has arrived",
    help: "make the handler return without any effect if the entry is absent.",
  },
  RVN250: {
    name: "move-leaves-a-relay",
    severity: "warning",
    label: "this component takes nearly all of the work",
    help: "move less.",
  },
  RVN251: {
    name: "forward-per-receiver",
    severity: "warning",
    label: "this is forwarded once per receiver",
    help: "give the sends a loop of their own, so that the whole loop moves.",
  },
  RVN252: {
    name: "call-stays-upstream",
    severity: "warning",
    label: "only the result of this call moves",
    help: "put the whole body of the `pure` function in a `try` whose `catch` returns a constant, or compute the function `ahead`.",
  },
  RVN260: {
    name: "cannot-compute-ahead",
    severity: "error",
    label: "a front cannot make this call",
    help: "remove the call from the predictor.",
  },
  RVN261: {
    name: "cannot-pass-front",
    severity: "error",
    label: "these messages cannot take the detour",
    help: "remove the front, or the step that makes these messages wait.",
  },
  RVN262: {
    name: "only-computes-ahead",
    severity: "warning",
    label: "the handlers stay where they are",
    help: "replace `moves` with `ahead`.",
  },
  RVN263: {
    name: "drawn-constant",
    severity: "error",
    label: "each process may get its own value here",
    help: "pass the value to the role's constructor. One that is equal everywhere can be a top-level constant of its own.",
  },
  RVN264: {
    name: "predictor-never-hits",
    severity: "warning",
    label: "the handler takes no result from this predictor",
    help: "call the function with the operands that the handler gives it.",
  },
  RVN265: {
    name: "no-hand-off",
    severity: "error",
    label: "this would move with the send",
    help: "use the state only before the requests, or leave the send in place.",
  },
  RVN270: {
    name: "handler-cannot-wait",
    severity: "error",
    label: "a call of this cannot be delayed",
    help: "decorate its caller instead.",
  },
  RVN271: {
    name: "caller-cannot-wait",
    severity: "error",
    label: "this call only joins the queue",
    help: "move `Ahead` and its predictor to the calling function, or move what follows the call into the handler.",
  },
  RVN272: {
    name: "predictor-has-effect",
    severity: "error",
    label: "a predictor may only read and compute",
    help: "call the pure function directly, and omit the code around it.",
  },
  RVN273: {
    name: "pure-not-at-top",
    severity: "error",
    label: "a worker cannot create this function",
    help: "declare it at the top of a module, as `const verify = pure(…)`, and pass what it has captured as operands.",
  },
  RVN274: {
    name: "pure-has-input",
    severity: "error",
    label: "a worker might get another result",
    help: "do this outside the pure function, and pass the value as an operand.",
  },
  RVN275: {
    name: "operand-not-data",
    severity: "error",
    label: "a worker cannot get a copy of this",
    help: "pass its bytes or its fields, and rebuild the object inside the pure function. A `KeyObject` must be an operand of its own.",
  },
  RVN276: {
    name: "predictor-without-call",
    severity: "warning",
    label: "the workers get nothing to compute",
    help: "declare the costly function at the top of a module, as `const verify = pure(…)`, and call it here and in the handler.",
  },
  RVN277: {
    name: "package-configured",
    severity: "warning",
    label: "the workers have their own copies of the package, and do not run this",
    help: "assign the setting at the top of the pure function's module, or keep the result of the call in a constant there that the function names.",
  },
  RVN278: {
    name: "component-not-linked",
    severity: "error",
    label: "the workers get no program for this module",
    help: "correct the import that the note names. In a bundle, list a package with native code in the plugin's option `external`.",
  },
  RVN301: {
    name: "state-without-key",
    severity: "error",
    label: "all keys share this state",
    help: "store the state per key.",
  },
  RVN302: {
    name: "whole-collection",
    severity: "error",
    label: "this involves the entries of every partition",
    help: "access single entries by key.",
  },
  RVN303: {
    name: "several-keys",
    severity: "error",
    label: "this access uses a second key",
    help: "key all state that the handler uses by one column, or send one message per key if the two updates need not be atomic.",
  },
  RVN304: {
    name: "key-mismatch",
    severity: "error",
    label: "this access does not use the routing key",
    help: "partition by the column or the function that keys the state.",
  },
  RVN305: {
    name: "missing-key-column",
    severity: "error",
    label: "this message lacks the routing key",
    help: "name the message's own key column in the plan, or add the key to the message.",
  },
  RVN310: {
    name: "invalid-key-column",
    severity: "error",
    label: "this column cannot be a routing key",
    help: "partition by a required string, number, bigint or boolean column.",
  },
  RVN312: {
    name: "partitioned-fifo",
    severity: "error",
    label: "these messages would lose their order",
    help: "remove `@Fifo` if the order does not matter.",
  },
  RVN315: {
    name: "opaque-partitioned-code",
    severity: "error",
    reportsOpacity: true,
    label: "Riven cannot analyse this",
    help: "read and write the entry for the message's key directly.",
  },
  RVN319: {
    name: "partitioned-sequence",
    severity: "error",
    label: "these forwards would lose their order",
    help: "leave one or both of the components unpartitioned.",
  },
  RVN320: {
    name: "uncomputable-key",
    severity: "error",
    label: "senders cannot compute this key",
    help: "export the function and make it total, or send its result as a column.",
  },
  RVN321: {
    name: "ambiguous-compound-key",
    severity: "error",
    label: "the routing key cannot be recovered from this key",
    help: "use nested maps, `JSON.stringify([a, b])` for strings, or a separator between numbers.",
  },
  RVN323: {
    name: "unproved-dependency",
    severity: "error",
    label: "this relies on an equation that a sender may violate",
    help: "compute the column in every sender, or compute the key in the receiver and partition by that function.",
  },
  RVN330: {
    name: "keyed-write-to-replica",
    severity: "error",
    label: "this access ties the handler to one partition",
    help: "write the replicated state in a handler that uses no single entry, and only compare with it in keyed handlers.",
  },
  RVN334: {
    name: "dependent-entries",
    severity: "error",
    label: "this involves more than the current entry",
    help: "use only the current entry in each iteration.",
  },
  RVN335: {
    name: "observable-merge-order",
    severity: "error",
    label: "this observes the order of a merged list",
    help: "sort the list by the numeric key of its entries before sending it.",
  },
  RVN336: {
    name: "mixed-durability",
    severity: "error",
    label: "this field is volatile",
    help: "make all of this state durable, or move the volatile state to another component or service.",
  },
  RVN337: {
    name: "throw-depends-on-entries",
    severity: "error",
    label: "this may throw on only some partitions",
    help: "throw only for reasons that do not depend on entries, or report the error in a message.",
  },
  RVN338: {
    name: "effect-on-every-partition",
    severity: "error",
    label: "this must happen once, not once per partition",
    help: "move the effect to a handler that runs on one partition.",
  },
  RVN340: {
    name: "initial-entries",
    severity: "error",
    label: "every partition would start with these entries",
    help: "start with an empty collection and add the entries in handlers.",
  },
  RVN350: {
    name: "frequent-replicated-handler",
    severity: "warning",
    label: "this handler pauses all partitions",
    help: "make the handler use only the state under one key, or run it less often.",
  },
  RVN351: {
    name: "key-with-few-values",
    severity: "warning",
    label: "the key of this state has few values",
    help: "key the state by a column with many values. If few are intended, name the key in `by`.",
  },
  RVN360: {
    name: "cannot-borrow",
    severity: "error",
    label: "the coordinator cannot do this with copies of the state",
    help: "let the handler use only the state under one key.",
  },
  RVN361: {
    name: "order-given-up",
    severity: "hint",
    label: "this no longer visits the oldest entry first",
    help: "sort the entries if their order matters here.",
  },
  RVN370: {
    name: "shared-entry",
    severity: "error",
    label: "an isolated entry could share this",
    help: "pass the entry a copy, and store only copies of its results in durable fields.",
  },
  RVN371: {
    name: "unsupported-isolation",
    severity: "error",
    label: "isolated entries do not permit this",
    help: "list only volatile Maps that start empty in `isolated`, and split off nothing but a front.",
  },
  RVN380: {
    name: "messages-reordered",
    severity: "error",
    label: "this may overtake an earlier message",
    help: "give both messages one path, or name them in the plan's `network` if their receiver tolerates either order.",
  },
  RVN381: {
    name: "order-limits-pipelining",
    severity: "warning",
    label: "any of these messages may need all partitions",
    help: 'let the message alone decide whether it needs them, or a column that exceeds a number which only grows. If the whole protocol tolerates reordering, add `export const network = "unordered";` to the plan.',
  },
  RVN382: {
    name: "computed-nan",
    severity: "error",
    isWaivable: true,
    label: "a number in this message may be NaN",
    help: "send it only if `Number.isFinite` holds for that number.",
  },
  RVN383: {
    name: "nan-from-a-client",
    severity: "error",
    label: "a client can make a number in this message NaN",
    help: "send it only if `Number.isFinite` holds for that number.",
  },
  RVN385: {
    name: "cannot-restart-alone",
    severity: "error",
    label: "the partitions share this",
    help: 'remove `restart: "alone"`, so that the node restarts as a whole.',
  },
  RVN390: {
    name: "clock-readings-meet",
    severity: "hint",
    label: "this involves the times of several machines",
    help: "order close events by a value from their messages, or watch `riven_clock_skew_seconds`.",
  },
  RVN400: {
    name: "cannot-open-project",
    severity: "error",
    label: "expected a protocol folder",
    help: "pass the path of the protocol's folder, absolute or relative to the working directory.",
  },
  RVN403: {
    name: "no-role",
    severity: "error",
    label: "no role found",
    help: 'import `Role` from "riven", and put `@Role()` before each class of the protocol. A subfolder with its own plan or `tsconfig.json` is a separate protocol; to include it, move that file up.',
  },
  RVN410: {
    name: "invalid-plan",
    severity: "error",
    label: "Riven parses the plan, and does not evaluate this",
    help: "replace the expression with a literal.",
  },
  RVN430: {
    name: "component-does-not-type-check",
    severity: "error",
    label: "TypeScript rejects this in the generated file",
    help: "export the types that this code uses; if that does not help, report a bug in Riven.",
  },
  RVN431: {
    name: "cannot-emit",
    severity: "error",
    label: "cannot generate a component from this code",
    help: "simplify this code.",
  },
  RVN432: {
    name: "counterexample",
    severity: "error",
    label: "the verifier found a counterexample for this plan",
    help: "if these handlers rely on `pure`, `injective` or `@Determines`, correct the declaration that is false. If none is, please report a bug.",
  },
  RVN433: {
    name: "unstable-routing",
    severity: "error",
    label: "this plan routes by an unstable key",
    help: "compute the key from the message and literals, not from the clock, the time zone or a random source.",
  },
  RVN434: {
    name: "unbounded-activation",
    severity: "warning",
    label: "one message can block the node here",
    help: "limit any number in a message that sets the amount of work. An earlier message may also have made a list very long, and `shift`, `unshift` and `splice` are slow on such state. A loop that waits for the clock never ends unless it awaits a timer.",
  },
  RVN435: {
    name: "not-verified",
    severity: "warning",
    label: "this plan is not fully verified",
    help: "correct what the note reports. If a constructor lacks arguments, give its parameters defaults, or supply them in the `run.ts` of a protocol. If a logger made a call, wrap it in `sink`, and create it in a module, not in a constructor.",
  },
  RVN436: {
    name: "verifier-failed",
    severity: "error",
    label: "this plan could not be verified",
    help: "move top-level code that exits or blocks out of `run.ts` and the protocol's modules.",
  },
  RVN450: {
    name: "plan-mismatch",
    severity: "error",
    label: "not found in the role",
    help: "name a handler, field or send of the role; `riven explain` lists them.",
  },
  RVN455: {
    name: "plan-unused-option",
    severity: "warning",
    label: "this key has no effect",
    help: "add `into`, or remove `by`; `into: 1` lets a deployment choose the number later.",
  },
  RVN460: {
    name: "package-setting",
    severity: "error",
    label: "no worker thread runs this",
    help: "move this to the top level of the class's module, or of a module that it imports. If a call changes no setting, write `void` before it, or make it in a `pure` function.",
  },
  RVN461: {
    name: "call-not-awaited",
    severity: "error",
    label: "this is a promise, not the result",
    help: "write `await` before it. If nothing depends on the call, write `void` before it.",
  },
  RVN462: {
    name: "promises-hidden",
    severity: "error",
    label: "this returns promises where the type has none",
    help: "declare the type as `RunningService<…>`, or let its methods return promises, and await their calls. For a callback, write an arrow function, and await the call or write `void` before it.",
  },
  RVN463: {
    name: "package-object-shared",
    severity: "error",
    label: "this reaches only the application's copy",
    help: "configure the object in the module that creates it, and do not use it elsewhere. Create a second one for the application, or export a `pure` function that uses it.",
  },
} satisfies Record<string, Omit<DiagnosticEntry, "group"> & { readonly group?: CodeGroup }>;

/** The stable code of a diagnostic, such as `RVN201`. */
export type Code = keyof typeof entries;

/** Maps every diagnostic code to its name, severity, group and default texts. */
export const catalog = Object.fromEntries(
  Object.entries(entries).map(([code, entry]) => [code, { group: groupOf(code), ...entry }]),
) as Readonly<Record<Code, DiagnosticEntry>>;

function groupOf(code: string): CodeGroup | undefined {
  return GROUPS[Number(code.charAt("RVN".length)) - 1];
}

/** Tests whether `text` is a diagnostic code. */
export function isCode(text: string): text is Code {
  return Object.hasOwn(catalog, text);
}

/** Tests whether a comment can disable the diagnostics of a code. */
export function canBeDisabled(code: Code): boolean {
  return catalog[code].severity !== "error" || catalog[code].isWaivable === true;
}
