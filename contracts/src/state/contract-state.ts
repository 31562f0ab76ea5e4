/**
 * The chain's state as @ethereumjs/vm wants to see it. An account is the bank's balance and the
 * account's sequence themselves, never a copy; code and storage are the module's own. Checkpoints
 * are marks of the overlay, so a revert takes back whatever was written since, by whomever.
 */
import { OriginalStorageCache } from "@ethereumjs/statemanager";
import type { AccountFields, StateManagerInterface } from "@ethereumjs/common";
import { EVMError } from "@ethereumjs/evm";
import { Account, type Address as EthereumAddress } from "@ethereumjs/util";
import { assert, defined, emptyBytes, equalBytes, latin1FromBytes } from "@pyralog/chain/base";
import type { AccountKeeper, Events, Overlay } from "@pyralog/chain/execution";
import { createAddress, type Address } from "@pyralog/chain/types";
import { readCode, readCodeMark, writeCode } from "./code.ts";
import { readHeader } from "../headers.ts";
import { Balances, type Payer } from "./balances.ts";
import { writeSlot } from "./slots.ts";
import { slotKey } from "../state-keys.ts";

/** What a run of contracts reads and writes. */
export interface ContractGround extends Payer {
  /** What the context's store writes to. */
  readonly overlay: Overlay;
  /** Where the chain's own contracts tell what they did: it is taken back with what was written. */
  readonly told: Events;
  readonly accounts: AccountKeeper;
  readonly keccak256: (message: Uint8Array) => Uint8Array;
  /** Whether nobody may pay there: a module's books would not know of it. */
  readonly isClosed: (address: Address) => boolean;
  /** Who may send although it is a contract: nobody signs a question. */
  readonly asker?: Address;
}

/** The transaction's own checkpoints: inside them, and outside of any call, fees are paid. */
const checkpointsOfFees = 2;
const recentMax = 4;

export class ContractState implements StateManagerInterface {
  originalStorageCache: OriginalStorageCache;
  /**
   * What went wrong beside the rules of the EVM. It takes some errors for the failure of one call;
   * whoever runs it must look here before believing the result.
   */
  failure: { readonly error: unknown } | undefined;
  #ground: ContractGround | undefined;
  #purse: Balances | undefined;
  readonly #marks: { readonly written: number; readonly told: number }[] = [];
  /** By the text of an address: the bank finds the keys of an array that it knows. */
  readonly #addresses = new Map<string, Address>();
  /** The last few that were asked for, the latest first: most are asked for again. */
  readonly #recent: Address[] = [];
  /** Of earlier blocks, as far as they were asked for. */
  readonly #hashes = new Map<number, Uint8Array>();
  /** The slots written since `begin`, by the address: nothing else can have to be cleared. */
  readonly #slots = new Map<Address, Uint8Array[]>();

  constructor() {
    this.originalStorageCache = this.#createCache();
  }

  #createCache(): OriginalStorageCache {
    return new OriginalStorageCache((address, slot) => this.getStorage(address, slot));
  }

  /** For one transaction: nothing is remembered of the one before. */
  begin(ground: ContractGround): void {
    this.#ground = ground;
    this.#purse = new Balances(ground);
    this.failure = undefined;
    this.#marks.length = 0;
    this.#addresses.clear();
    this.#hashes.clear();
    this.#recent.length = 0;
    this.#slots.clear();
    this.clearCaches();
  }

  /** What was destroyed, or is owed as a base fee. */
  get left(): bigint {
    this.#money.assertEven();
    return this.#money.held;
  }

  get #on(): ContractGround {
    return defined(this.#ground, "a run has begun");
  }

  get #money(): Balances {
    return defined(this.#purse, "a run has begun");
  }

  getAccount(address: EthereumAddress): Promise<Account | undefined> {
    return this.#guard(() => this.#read(this.#own(address)));
  }

  #read(address: Address): Account | undefined {
    const { context, accounts } = this.#on;
    const balance = this.#money.balance(address);
    const nonce = accounts.get(context.store, address)?.sequence ?? 0n;
    const mark = this.#isAsker(address) ? undefined : readCodeMark(context.store, address);
    // EIP-161: an account with nothing in it is none, whatever the chain remembers of it.
    if (balance === 0n && nonce === 0n && mark === undefined) return undefined;
    return new Account(nonce, balance, undefined, mark?.hash, mark?.size);
  }

  /** As long as it is looked at as the sender. */
  #isAsker(address: Address): boolean {
    const { asker } = this.#on;
    return asker !== undefined && this.#marks.length < 2 && equalBytes(asker, address);
  }

  putAccount(address: EthereumAddress, account?: Account): Promise<void> {
    if (account === undefined) return this.deleteAccount(address);
    const { balance, nonce } = account;
    return this.#guard(() => this.#write(this.#own(address), { balance, nonce }));
  }

  #write(address: Address, after: { readonly balance: bigint; readonly nonce: bigint }): void {
    const { context, accounts, isClosed } = this.#on;
    const isInCall = this.#marks.length > checkpointsOfFees;
    if (isInCall && isClosed(address) && after.balance > this.#money.balance(address)) {
      // oxlint-disable-next-line typescript/only-throw-error -- the EVM knows its errors by type
      throw new EVMError(EVMError.errorMessages.REVERT);
    }
    this.#money.change(address, after.balance);
    const known = accounts.get(context.store, address);
    if ((known?.sequence ?? 0n) === after.nonce) return;
    accounts.ensure(context.store, address);
    const account = defined(accounts.get(context.store, address), "the account was made");
    accounts.put(context.store, { ...account, sequence: after.nonce });
  }

  deleteAccount(address: EthereumAddress): Promise<void> {
    return this.#guard(() => {
      const own = this.#own(address);
      this.#write(own, { balance: 0n, nonce: 0n });
      writeCode(this.#on.context.store, { address: own, code: emptyBytes, hash: emptyBytes });
      this.#clear(own);
    });
  }

  async modifyAccountFields(address: EthereumAddress, fields: AccountFields): Promise<void> {
    const account = (await this.getAccount(address)) ?? new Account();
    await this.putAccount(address, Object.assign(account, fields));
  }

  putCode(address: EthereumAddress, code: Uint8Array): Promise<void> {
    return this.#guard(() => {
      const { context, keccak256 } = this.#on;
      const hash = keccak256(code);
      writeCode(context.store, { address: this.#own(address), code, hash });
    });
  }

  getCode(address: EthereumAddress): Promise<Uint8Array> {
    return this.#guard(() => readCode(this.#on.context.store, this.#own(address)) ?? emptyBytes);
  }

  getCodeSize(address: EthereumAddress): Promise<number> {
    return this.#guard(() => readCodeMark(this.#on.context.store, this.#own(address))?.size ?? 0);
  }

  getStorage(address: EthereumAddress, slot: Uint8Array): Promise<Uint8Array> {
    return this.#guard(() => {
      const short = this.#on.context.store.get(slotKey(this.#own(address), slot));
      if (short === undefined) return emptyBytes;
      // The EVM would do it too, and take long for it.
      const value = new Uint8Array(32);
      value.set(short, value.length - short.length);
      return value;
    });
  }

  // oxlint-disable-next-line max-params -- the interface has three
  putStorage(address: EthereumAddress, slot: Uint8Array, value: Uint8Array): Promise<void> {
    return this.#guard(() => {
      const own = this.#own(address);
      const key = slotKey(own, slot);
      const written = this.#slots.get(own);
      if (written === undefined) this.#slots.set(own, [key]);
      else written.push(key);
      writeSlot(this.#on.context.store, { key, value });
    });
  }

  clearStorage(address: EthereumAddress): Promise<void> {
    return this.#guard(() => this.#clear(this.#own(address)));
  }

  /**
   * An account is only cleared when it begins, or ends in the transaction that it began in: what
   * it stores was written since.
   */
  #clear(address: Address): void {
    for (const key of this.#slots.get(address) ?? []) this.#on.context.store.delete(key);
  }

  checkpoint(): Promise<void> {
    return this.#guard(() => {
      this.#money.assertEven();
      const { overlay, told } = this.#on;
      this.#marks.push({ written: overlay.mark(), told: told.mark() });
    });
  }

  commit(): Promise<void> {
    return this.#guard(() => {
      this.#money.assertEven();
      assert(this.#marks.pop() !== undefined, "a commit ends a checkpoint");
    });
  }

  revert(): Promise<void> {
    return this.#guard(() => {
      const { written, told } = defined(this.#marks.pop(), "a revert ends a checkpoint");
      this.#on.overlay.revert(written);
      this.#on.told.revert(told);
    });
  }

  /** For BLOCKHASH, which has seen to it that the block is among the latest. */
  blockHash(number: number): Promise<Uint8Array> {
    return this.#guard(() => {
      const known = this.#hashes.get(number);
      if (known !== undefined) return known;
      const { store } = this.#on.context;
      const hash = readHeader(store, BigInt(number))?.hash ?? new Uint8Array(32);
      this.#hashes.set(number, hash);
      return hash;
    });
  }

  clearCaches(): void {
    this.originalStorageCache = this.#createCache();
  }

  /** The chain's root stands for the state; receipts have named none since Byzantium. */
  getStateRoot(): Promise<Uint8Array> {
    return Promise.reject(new Error("contracts have no state root of their own"));
  }

  setStateRoot(): Promise<void> {
    return Promise.reject(new Error("contracts have no state root of their own"));
  }

  hasStateRoot(): Promise<boolean> {
    return Promise.resolve(false);
  }

  shallowCopy(): ContractState {
    return new ContractState();
  }

  #own({ bytes }: EthereumAddress): Address {
    for (const recent of this.#recent) if (equalBytes(recent, bytes)) return recent;
    const text = latin1FromBytes(bytes);
    const address = this.#addresses.get(text) ?? createAddress(bytes);
    this.#addresses.set(text, address);
    this.#recent.unshift(address);
    if (this.#recent.length > recentMax) this.#recent.pop();
    return address;
  }

  /** What the chain's own contracts do: the EVM must not take its failures for those of a call. */
  work<Value>(part: (ground: ContractGround) => Value): Promise<Value> {
    return this.#guard(() => {
      this.#money.assertEven();
      return part(this.#on);
    });
  }

  /** Done at once, though the EVM waits for it. */
  #guard<Value>(work: () => Value): Promise<Value> {
    try {
      return Promise.resolve(work());
    } catch (error) {
      if (!(error instanceof EVMError)) this.failure ??= { error };
      return Promise.reject(error);
    }
  }
}
