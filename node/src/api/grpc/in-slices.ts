/** Runs long reads and checks in slices of a few milliseconds, so they never stall a write. */
import type { Work } from "@pyralog/chain/base";

const sliceMs = 2;
/** A read that has run for this long moves to the queue of old reads. */
const youngMsMax = 10;
/** Old reads that run concurrently; the others wait, since each builds its response in memory. */
const oldRunningMax = 4;
/** The same for young reads. Each runs only while those before it wait for the disk. */
const youngRunningMax = 32;

interface Job {
  /** Runs until `endMs`, and at least one step. Returns whether the work has finished. */
  readonly run: (endMs: number) => boolean;
  spentMs: number;
  /** Set until the promise that its last step yielded has resolved. */
  isWaiting: boolean;
}

const young: Job[] = [];
const old: Job[] = [];
let isScheduled = false;

/** The first step runs at once, and is all that a small read needs. Ends if the caller leaves. */
export function inSlices<Value>(
  work: Work<Value>,
  caller: { readonly signal: AbortSignal },
): Promise<Value> {
  const first = work.next();
  if (first.done === true) return Promise.resolve(first.value);
  return new Promise((resolve, reject) => {
    const run = (endMs: number): boolean => {
      try {
        let step = caller.signal.aborted ? work.throw(caller.signal.reason) : work.next();
        while (step.done !== true && step.value === undefined && performance.now() < endMs) {
          step = work.next();
        }
        if (step.done === true) resolve(step.value);
        else waitFor(job, step.value);
        return step.done === true;
      } catch (error) {
        reject(error);
        return true;
      }
    };
    const job: Job = { run, spentMs: 0, isWaiting: false };
    young.push(job);
    waitFor(job, first.value);
    schedule();
  });
}

function waitFor(job: Job, awaited: Promise<void> | undefined): void {
  if (awaited === undefined) return;
  job.isWaiting = true;
  void awaited.finally(() => {
    job.isWaiting = false;
    schedule();
  });
}

function schedule(): void {
  if (isScheduled) return;
  if (firstReady(young, youngRunningMax) < 0 && firstReady(old, oldRunningMax) < 0) return;
  isScheduled = true;
  setImmediate(() => {
    isScheduled = false;
    runYoung(performance.now() + sliceMs);
    const job = takeReady(old, oldRunningMax);
    if (job?.run(performance.now() + sliceMs) === false) old.splice(oldRunningMax - 1, 0, job);
    schedule();
  });
}

function runYoung(endMs: number): void {
  for (let nowMs = performance.now(); nowMs < endMs; nowMs = performance.now()) {
    const job = takeReady(young, youngRunningMax);
    if (job === undefined) return;
    if (job.run(endMs)) continue;
    job.spentMs += performance.now() - nowMs;
    if (job.spentMs < youngMsMax) young.unshift(job);
    else old.push(job);
  }
}

function takeReady(queue: Job[], runningMax: number): Job | undefined {
  const at = firstReady(queue, runningMax);
  if (at < 0) return undefined;
  return at === 0 ? queue.shift() : queue.splice(at, 1)[0];
}

function firstReady(queue: readonly Job[], runningMax: number): number {
  const at = queue.findIndex(({ isWaiting }) => !isWaiting);
  return at < runningMax ? at : -1;
}
