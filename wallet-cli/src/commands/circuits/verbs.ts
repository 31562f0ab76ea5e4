import { later } from "../later.ts";

const register = () => import("./register.ts");
const prove = () => import("./prove.ts");
const request = () => import("./request.ts");
const create = () => import("./private/create.ts");
const call = () => import("./private/call.ts");
const show = () => import("./private/show.ts");
const proveTotals = () => import("./totals/prove.ts");
const readTotals = () => import("./totals/read.ts");

export const setUpCircuit = later(async () => (await register()).setUpCircuit);
export const registerCircuit = later(async () => (await register()).registerCircuit);
export const listCircuits = later(async () => (await register()).listCircuits);
export const proveCircuit = later(async () => (await prove()).proveCircuit);
export const verifyAnyProof = later(async () => (await import("./verify.ts")).verifyAnyProof);
export const requestProof = later(async () => (await request()).requestProof);
export const showRequest = later(async () => (await request()).showRequest);
export const listRequests = later(async () => (await request()).listRequests);
export const fulfilRequest = later(async () => (await import("./fulfil.ts")).fulfilRequest);

export const publishEncryptionKey = later(async () => (await create()).publishEncryptionKey);
export const createInstance = later(async () => (await create()).createInstance);
export const callInstance = later(async () => (await call()).callInstance);
export const submitCall = later(async () => (await call()).submitCall);
export const showInstance = later(async () => (await show()).showInstance);
export const listInstances = later(async () => (await show()).listInstances);

export const proveTotal = later(async () => (await proveTotals()).proveTotal);
export const mergeTotals = later(async () => (await proveTotals()).mergeTotals);
export const listTotals = later(async () => (await readTotals()).listTotals);
