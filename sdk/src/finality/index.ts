/** Finality certificates: fetched from a node, and verified here. */
export { fetchFinality, type FinalityOptions, type FinalityProof } from "./prove.ts";
export { awaitCertificate, fetchCertificate, followSigners } from "./certificates.ts";
export { type Trust, checkCertificate } from "./check.ts";
