export { nativeBls as bls } from "@pyralog/chain/crypto";
