/**
 * The layout of a system for one run; see layOut.ts. Every process of a run computes the same one, so messages can
 * carry numbers instead of names.
 */
import type { ProtocolSchema } from "../../decorators/schema.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import type { Trigger } from "../../decorators/markerTypes.ts";
import type { FrozenRole } from "../state/constants/roleParts.ts";
import type { ModuleConstant } from "../state/constants/moduleConstant.ts";
import type { MessageCodec } from "../wire/codec/messageCodec.ts";
import type { DeployedReplication, SealedColumns } from "./coordinationLayout.ts";
import type { DeployedInstance, DeployedNode } from "../wire/address.ts";
import type { HostedLinks } from "../../decorators/plainService.ts";
import type { Packing } from "./packing.ts";
import type { ErrorClasses } from "./errors.ts";
import type { SenderRules } from "./senderRules.ts";
import type { PayloadRules } from "../wire/codec/payloadRules.ts";
import type {
  ComponentRoute,
  HandlerRoute,
  KeyFunction,
  LoanRoute,
  RoutingTable,
} from "../wire/routing/routingTable.ts";
import type { InputRules } from "../schema/inputRules.ts";
import type { NodeClass, SystemDefinition } from "./system.ts";

/** A handler that replies. */
export interface DeployedAsk {
  /** The name of the method, and that of its replies. */
  readonly message: string;
  readonly reply: string;
  /** In milliseconds. */
  readonly deadline: number;
  /** Returns the reason why a value does not have the declared type of the reply. */
  readonly findProblem: (value: unknown) => string | undefined;
  readonly errors: ErrorClasses;
  /** If present, it copies errors whole, in place of `errors`. */
  readonly packing: Packing | undefined;
  /** The rules for a reply, and the test for a class whose errors keep their data to themselves. */
  readonly rules: PayloadRules;
  /** The same rules, with attachments. */
  readonly threadRules: PayloadRules;
  readonly hides: (prototype: object) => boolean;
  readonly isOfPort: boolean;
  /** Encodes and decodes the replies. */
  readonly codec: MessageCodec;
}

/** A message handler, as senders see it. */
export interface DeployedHandler {
  /** The name of the route, which messages carry. */
  readonly name: string;
  /** The name of the method. It differs from `name` only for a variant. */
  readonly message: string;
  readonly variant?: HandlerRoute["variant"];
  readonly rotates?: boolean;
  /**
   * The destination, as an index into {@link DeployedRole.components}. For a replicated handler it is the coordinator.
   */
  readonly component: number;
  readonly key?: KeyFunction | undefined;
  readonly internal: boolean;
  /** This and the next eight properties are those of the {@link HandlerRoute}. */
  readonly channel: HandlerRoute["channel"];
  readonly commutes?: HandlerRoute["commutes"];
  readonly above?: HandlerRoute["above"];
  readonly parks?: HandlerRoute["parks"];
  readonly awaits?: HandlerRoute["awaits"];
  readonly wakes?: HandlerRoute["wakes"];
  readonly yields?: HandlerRoute["yields"];
  readonly logged?: HandlerRoute["logged"];
  readonly broadcast?: HandlerRoute["broadcast"];
  readonly level?: HandlerRoute["level"];
  /** Defined when every partition of a component runs the handler. */
  readonly replicated: DeployedReplication | undefined;
  /** If the messages go to a front, the route on which it forwards them. */
  readonly onward?: DeployedHandler | undefined;
  /** On such a route, the name of the handler whose messages it carries. */
  readonly carries?: string | undefined;
  /** Defined when the handler's messages may arrive as fragments. */
  readonly sealedBy?: SealedColumns | undefined;
  /** The rules for accepting a message. Undefined for an internal handler, and without a schema. */
  readonly input?: InputRules | undefined;
  /** Defined for an `@Ask` handler, and for a forward that carries its right to reply. */
  readonly ask?: DeployedAsk | undefined;
  /** True for `@Fifo`. Such a message never expires, because its successors rely on it. */
  readonly isOrdered?: boolean;
  /** The properties of the payload that senders pass, and the method takes, as separate arguments. */
  readonly parameters?: readonly string[] | undefined;
  /** Encodes and decodes the payloads. */
  readonly codec: MessageCodec;
}

/** A `@Stage()` method. */
export interface DeployedStage {
  /** The component to which a plan has moved it, as an index into {@link DeployedRole.components}. */
  readonly component: number | undefined;
  /** The handler that runs it in that component. */
  readonly forward?: string | undefined;
  /** Convert between its arguments and a payload, which has one property for each parameter. */
  readonly pack: (...values: readonly unknown[]) => object;
  readonly unpack: (payload: unknown) => unknown[];
  /** Returns the reason why a payload does not have the types of the parameters. */
  readonly findProblem: (payload: object) => string | undefined;
  readonly codec: MessageCodec;
}

export interface DeployedComponent {
  readonly name: string;
  readonly componentClass: NodeClass;
  readonly route: ComponentRoute;
  /** The state that each handler of the component may borrow. */
  readonly loans: ReadonlyMap<string, LoanRoute>;
  readonly partitions: number;
  /** The fields whose values survive a crash. */
  readonly durable: readonly string[];
  /** True for the stateless component that computes ahead. */
  readonly isFront: boolean;
  /** The component that coordinates the partitions of this one, an index into {@link DeployedRole.components}. */
  readonly coordinator: number | undefined;
  /** For a coordinator, the index of the coordinated component. */
  readonly coordinates: number | undefined;
}

export interface DeployedRole {
  readonly name: string;
  /** The unrewritten class, or the driver of an external role. */
  readonly roleClass: RoleClass;
  readonly external: boolean;
  /** True when the role is external and its driver issues operations. */
  readonly issuesOperations: boolean;
  /** True for an external role that admits nodes with any id. Protocols can neither count nor iterate over them. */
  readonly isOpen: boolean;
  readonly components: readonly DeployedComponent[];
  readonly handlers: ReadonlyMap<string, DeployedHandler>;
  readonly stages: ReadonlyMap<string, DeployedStage>;
  /**
   * The trigger and the component of each timer, start and recovery handler. Replicated ones fire at the coordinator.
   */
  readonly timers: ReadonlyMap<string, { readonly component: string; readonly trigger: Trigger }>;
  /** The configured membership, in the same order everywhere. */
  readonly nodes: readonly DeployedNode[];
  /** The constructor arguments of each node, by id. All its components take the same. Drivers have none. */
  readonly configurations: ReadonlyMap<string, readonly unknown[]>;
  /**
   * Tests whether the nodes share an instance at a path of an argument with the application, because its type is not
   * analysed.
   */
  readonly isSharedAt: (argument: number, path: readonly PropertyKey[]) => boolean;
  /** The instances of each node, by node id, then component index, then partition. */
  readonly instances: ReadonlyMap<string, readonly (readonly DeployedInstance[])[]>;
}

export interface Deployment {
  readonly system: SystemDefinition;
  readonly rewritten: boolean;
  /** See {@link RewrittenSystem.constants}. */
  readonly constants: readonly ModuleConstant[];
  /** The roles on whose methods the rewrite relies. */
  readonly frozenRoles: readonly FrozenRole[];
  /** The types at the protocol's boundaries; undefined when the system was described without the compiler. */
  readonly schema: ProtocolSchema | undefined;
  readonly rules: SenderRules;
  /** See {@link RewrittenSystem.sinks}. */
  readonly sinks: HostedLinks["sinks"];
  /** See {@link RewrittenSystem.packing}. */
  readonly packing: Packing | undefined;
  /** The number of nodes of each external role whose entry has no `nodes`. */
  readonly clients: number;
  readonly table: RoutingTable;
  /** A digest of the routing table and the membership, on which both ends of a connection must agree. */
  readonly version: string;
  readonly roles: ReadonlyMap<string, DeployedRole>;
  /** Indexed by node number. */
  readonly nodes: readonly DeployedNode[];
  /** Indexed by instance number. */
  readonly instances: readonly DeployedInstance[];
  /** The handler names of all roles, indexed by their number on the wire. */
  readonly handlers: readonly string[];
  /**
   * True in a worker thread. Its clients are the same program, so they get the stack of a handler's error, and the
   * error is not logged as well. Its replies may have attachments.
   */
  readonly isOnThread?: true;
}
