/** The part of ethers that is loaded on demand. Naming it lets a bundler drop the rest. */
export { Fragment, Interface } from "ethers";
