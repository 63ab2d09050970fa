/**
 * The objects by which protocol code refers to other nodes. Calling a method on one hands a message to the outbox of
 * the running activation.
 *
 *     private readonly participants = peers(() => Participant); // a `Membership`
 *     @On() propose(m: Ballot, from: Ref<Client>) {             // `from` is a `NodeReference`
 *       for (const participant of this.participants) participant.vote(m);
 *     }
 *
 * Counting or iterating is refused for a role that any client may join, because no process knows all of its nodes.
 */
import { BOUND, type RoleClass } from "../../decorators/binding.ts";
import { argumentListOf } from "./argumentLists.ts";
import type { DeployedHandler, DeployedRole, Deployment } from "./deployment.ts";
import { type DeployedNode, type LogicalAddress, UNLISTED } from "../wire/address.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import { rememberView } from "../state/membraneViews.ts";
import { howToAddClients } from "./passiveDrivers.ts";
import { routeFinderOf, targetOf, type ReferencedNode } from "./targets.ts";

/** Collects the messages of the running activation. */
export interface MessageSender {
  /** @returns the promise of the reply, if the handler has one. */
  send(target: ReferencedNode, handler: DeployedHandler, payload: unknown): unknown;
}

/** A reference to a node. Each role has a subclass with one method for each of its handlers. */
export class NodeReference {
  readonly id: string;
  readonly #target: ReferencedNode;
  readonly #outbox: MessageSender;

  constructor(target: ReferencedNode, outbox: MessageSender) {
    this.id = target.id;
    this.#target = target;
    this.#outbox = outbox;
    Object.freeze(this);
  }

  /** Is static so that protocol code sees only the id and the message methods. */
  static targetOf(reference: NodeReference): ReferencedNode {
    return reference.#target;
  }

  static send(reference: NodeReference, handler: DeployedHandler, payload: unknown): unknown {
    return reference.#outbox.send(reference.#target, handler, payload);
  }

  get [BOUND](): true {
    return true;
  }
}

/** The references of one host. Each is created once, so delivering a message allocates no `Ref`. */
export class References {
  readonly #deployment: Deployment;
  readonly #self: DeployedNode;
  readonly #outbox: MessageSender;
  readonly #roles = new Map<string, RoleReferences>();
  /** Caches the results of {@link find}, by node number. */
  readonly #found: (NodeReference | undefined)[] = [];

  constructor(deployment: Deployment, self: DeployedNode, outbox: MessageSender) {
    this.#deployment = deployment;
    this.#self = self;
    this.#outbox = outbox;
  }

  /** Returns the reference to a node, or undefined if the deployment has no such node. */
  find(address: LogicalAddress | DeployedNode): NodeReference | undefined {
    const { number = UNLISTED } = address as Partial<DeployedNode>;
    if (number === UNLISTED || this.#deployment.nodes[number] !== address) return this.#lookUp(address);
    return (this.#found[number] ??= this.#lookUp(address));
  }

  #lookUp(address: LogicalAddress): NodeReference | undefined {
    const known = this.#roles.get(address.role);
    if (known !== undefined) return known.find(address.id);
    const deployed = this.#deployment.roles.get(address.role);
    return deployed === undefined ? undefined : this.#of(deployed).find(address.id);
  }

  /**
   * Returns the configured membership of a role.
   *
   * @throws Error when the system has no nodes of that role.
   */
  peers(role: RoleClass): Membership {
    const { name, external } = roleOf(role);
    const deployed = this.#deployment.roles.get(name);
    if (deployed === undefined) {
      const help = external ? `${name} is external. ${howToAddClients(name)}` : "Add it to roles.";
      throw new Error(`${this.#self.role} has peers of the role ${name}, and the system has no ${name}. ${help}`);
    }
    return this.#of(deployed).membership(deployed.name === this.#self.role ? this.#self.id : undefined);
  }

  /**
   * Creates the sender to another component of the same node, with one method for each of its internal handlers.
   *
   * @throws Error when the node has no such component.
   */
  component(name: string): object {
    const role = this.#deployment.roles.get(this.#self.role);
    const index = role?.components.findIndex((component) => component.name === name) ?? -1;
    if (role === undefined || index < 0) throw new Error(`${this.#self.role} has no component ${name}.`);
    const target = targetOf(role, this.#self.id);
    const sender = { [BOUND]: true };
    for (const handler of role.handlers.values()) {
      if (handler.internal && handler.component === index) {
        const send = (payload: unknown): unknown => this.#outbox.send(target, handler, payload);
        Object.defineProperty(sender, handler.name, { value: send });
      }
    }
    return Object.freeze(sender);
  }

  #of(role: DeployedRole): RoleReferences {
    const known = this.#roles.get(role.name);
    if (known !== undefined) return known;
    const created = new RoleReferences(role, this.#outbox);
    this.#roles.set(role.name, created);
    return created;
  }
}

/** Bounds the cached references to unlisted nodes, because clients come and go. */
const MAX_UNLISTED = 10_000;

/** The references to the nodes of one role. */
class RoleReferences {
  readonly #role: DeployedRole;
  readonly #members: ReadonlyMap<string, NodeReference>;
  readonly #unlisted = new Map<string, NodeReference>();
  readonly #refer: (id: string) => NodeReference;

  constructor(role: DeployedRole, outbox: MessageSender) {
    const Reference = referenceClass(role);
    this.#refer = (id) => new Reference(targetOf(role, id), outbox);
    this.#role = role;
    this.#members = new Map(role.nodes.map(({ id }) => [id, this.#refer(id)]));
  }

  /** Returns undefined if the role has no such node. */
  find(id: string): NodeReference | undefined {
    const known = this.#members.get(id) ?? this.#unlisted.get(id);
    if (known !== undefined || !this.#role.isOpen) return known;
    if (this.#unlisted.size === MAX_UNLISTED) this.#unlisted.clear();
    const created = this.#refer(id);
    this.#unlisted.set(id, created);
    return created;
  }

  membership(self: string | undefined): Membership {
    const find = (id: string): NodeReference => this.find(id) ?? this.#refer(id);
    if (this.#role.isOpen) return openMembership(this.#role.name, find);
    const all = [...this.#members.values()];
    const others =
      self === undefined
        ? undefined
        : new Membership(
            all.filter(({ id }) => id !== self),
            find,
            undefined,
          );
    return new Membership(all, find, others);
  }
}

/** The object that `peers()` returns; see `Peers` in decorators/references.ts. */
class Membership implements Iterable<NodeReference> {
  readonly size: number;
  readonly ids: readonly string[];
  readonly others: Membership;
  readonly #members: readonly NodeReference[];
  readonly #find: (id: string) => NodeReference;

  constructor(members: readonly NodeReference[], find: (id: string) => NodeReference, others: Membership | undefined) {
    this.size = members.length;
    this.ids = Object.freeze(members.map(({ id }) => id));
    rememberView(this.ids, this.ids); // A handler finds the same list in its state.
    this.others = others ?? this;
    this.#members = members;
    this.#find = find;
    Object.freeze(this);
  }

  at(id: string): NodeReference {
    return this.#find(id);
  }

  [Symbol.iterator](): IterableIterator<NodeReference> {
    return this.#members[Symbol.iterator]();
  }

  get [BOUND](): true {
    return true;
  }
}

/** Creates the membership of an open role. Counting only the clients that one process knows would be silently wrong. */
function openMembership(role: string, at: (id: string) => NodeReference): Membership {
  const get = (): never => {
    throw new Error(
      `The protocol counts or iterates over the nodes of ${role}, or has a peer() in it, but any client may connect in that role. ` +
        `List their ids: with riven deploy --listed-client ${role}/<id>, under "clients" in riven.cluster.json, or in the clients option of start().`,
    );
  };
  const properties = { size: { get }, ids: { get }, others: { get }, at: { value: at } };
  const membership = Object.create(Membership.prototype, properties) as Membership;
  Object.freeze(Object.defineProperty(membership, Symbol.iterator, { get }));
  return membership;
}

type ReferenceClass = new (target: ReferencedNode, outbox: MessageSender) => NodeReference;

/**
 * Caches one class per role. A simulation creates thousands of hosts, and a shared class keeps call sites monomorphic.
 */
const referenceClasses = new WeakMap<DeployedRole, ReferenceClass>();

function referenceClass(role: DeployedRole): ReferenceClass {
  const known = referenceClasses.get(role);
  if (known !== undefined) return known;
  class RoleReference extends NodeReference {}
  const handlers = [...role.handlers.values()].filter(({ internal }) => !internal);
  for (const [message, { parameters }] of new Map(handlers.map((route) => [route.message, route]))) {
    const findRoute = routeFinderOf(role, message);
    const send: Send = function (payload) {
      return NodeReference.send(this, findRoute(payload), payload);
    };
    const value = parameters === undefined ? send : takingArguments(send, parameters);
    Object.defineProperty(RoleReference.prototype, message, { value });
  }
  referenceClasses.set(role, RoleReference);
  return RoleReference;
}

type Send = (this: NodeReference, ...values: unknown[]) => unknown;

/** Maps each method that takes separate arguments to the one that takes the whole payload. */
const payloadSenders = new WeakMap<Send, Send>();

function takingArguments(send: Send, parameters: readonly string[]): Send {
  const { pack } = argumentListOf(parameters);
  const method: Send = function (...values) {
    return send.call(this, pack(...values));
  };
  payloadSenders.set(method, send);
  return method;
}

/** Sends a whole payload through a reference, whether or not the handler lists its parameters. */
export function sendPayload(reference: object, message: string, payload: unknown): Promise<unknown> | undefined {
  const method = Reflect.get(reference, message) as Send;
  return (payloadSenders.get(method) ?? method).call(reference as NodeReference, payload) as
    Promise<unknown> | undefined;
}
