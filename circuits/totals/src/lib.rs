//! Recursive proofs that committed records have a count and a sum (docs/internals/totals.md).
//! The WebAssembly module and the native prover answer the same requests, which
//! circuits/src/totals/requests.ts encodes: a list of parts, each after its length in four bytes.

mod circuit;
mod hash;
mod keys;
mod rules;
#[cfg(target_arch = "wasm32")]
mod wasm;

use anyhow::{anyhow, bail, ensure, Context, Result};
use plonky2::field::goldilocks_field::GoldilocksField;
use plonky2::field::types::{Field, Field64, PrimeField64};
use plonky2::iop::{generator::generate_partial_witness, witness::Witness};
use plonky2::plonk::circuit_data::{CommonCircuitData, VerifierCircuitData};
use plonky2::plonk::config::PoseidonGoldilocksConfig;
use plonky2::plonk::proof::ProofWithPublicInputs;
use plonky2::util::serialization::{Buffer, Read, Write};

use circuit::{Circuit, CHUNK_RECORDS};
pub use keys::generate_keys;
use keys::Keys;

type F = GoldilocksField;
type C = PoseidonGoldilocksConfig;
type Builder = plonky2::plonk::circuit_builder::CircuitBuilder<F, 2>;
type Proof = plonky2::plonk::proof::Proof<F, C, 2>;
type Shape = CommonCircuitData<F, 2>;

/// Keeps the circuit that it proved last, because building one costs half a proof.
#[derive(Default)]
pub struct Engine {
    built: Option<(usize, Circuit)>,
}

impl Engine {
    /// Returns 0 and the result, or 1 and the reason for a refusal.
    pub fn answer(&mut self, request: &[u8]) -> Vec<u8> {
        match self.run(request) {
            Ok(result) => [&[0], &result[..]].concat(),
            Err(error) => [&[1], error.to_string().as_bytes()].concat(),
        }
    }

    fn run(&mut self, request: &[u8]) -> Result<Vec<u8>> {
        match decode_parts(request)?[..] {
            [b"hash", &[tag], input] => {
                Ok(encode_elements(&hash::digest(tag, &decode_elements(input)?)))
            }
            [b"verify", keys, &[level], statement, proof] => {
                verify(&Keys::decode(keys)?, level.into(), statement, proof).map(|()| vec![])
            }
            [b"prove", keys, &[level], inputs, ref proofs @ ..] => {
                self.prove(&Keys::decode(keys)?, level.into(), &decode_elements(inputs)?, proofs)
            }
            [b"evaluate", keys, &[level, low, high], inputs, ref proofs @ ..] => {
                let (keys, omitted) = (Keys::decode(keys)?, u16::from_le_bytes([low, high]));
                evaluate(&keys, level.into(), omitted, &decode_elements(inputs)?, proofs)
            }
            _ => bail!("unknown request"),
        }
    }

    fn prove(
        &mut self,
        keys: &Keys,
        level: usize,
        inputs: &[F],
        proofs: &[&[u8]],
    ) -> Result<Vec<u8>> {
        let key = keys.key(level)?;
        // Another level's circuit is freed before this one is built.
        let circuit = match self.built.take().filter(|(built, _)| *built == level) {
            Some((_, circuit)) => circuit,
            None => circuit::lay_out(keys, level, CHUNK_RECORDS, 0).padded(keys).build(true),
        };
        let (_, circuit) = self.built.insert((level, circuit));
        let is_pinned =
            circuit.data.verifier_only == key && circuit.data.common == *keys.shape(level);
        ensure!(is_pinned, "the circuit of level {level} does not have its pinned key");
        let witness = circuit.witness(inputs, &decode_children(keys, level, proofs)?)?;
        Ok(encode_proof(&circuit.data.prove(witness)?.proof))
    }
}

fn verify(keys: &Keys, level: usize, statement: &[u8], proof: &[u8]) -> Result<()> {
    let (verifier_only, common) = (keys.key(level)?, keys.shape(level).clone());
    let (proof, public_inputs) = (decode_proof(proof, &common)?, decode_elements(statement)?);
    VerifierCircuitData { verifier_only, common }
        .verify(ProofWithPublicInputs { proof, public_inputs })
}

/// Runs a circuit without the `omitted` rules and without proving, and returns its statement.
/// Generators satisfy every gate, so a broken rule shows as a conflict between copied wires.
/// Here a chunk has as many records as the inputs hold.
fn evaluate(
    keys: &Keys,
    level: usize,
    omitted: u16,
    inputs: &[F],
    proofs: &[&[u8]],
) -> Result<Vec<u8>> {
    keys.key(level)?;
    let records = circuit::records_in(inputs.len());
    let circuit = circuit::lay_out(keys, level, records, omitted).build(false);
    let witness = circuit.witness(inputs, &decode_children(keys, level, proofs)?)?;
    let (prover, shape) = (&circuit.data.prover_only, &circuit.data.common);
    let wires = generate_partial_witness(witness, prover, shape)?;
    Ok(encode_elements(&wires.get_targets(&prover.public_inputs)))
}

fn decode_children(keys: &Keys, level: usize, proofs: &[&[u8]]) -> Result<Vec<Proof>> {
    let shape = keys.shape(keys::child_levels(level).start);
    proofs.iter().map(|proof| decode_proof(proof, shape)).collect()
}

/// The library ignores trailing bytes, so the proof must also encode back to the same bytes.
fn decode_proof(bytes: &[u8], shape: &Shape) -> Result<Proof> {
    let proof = Buffer::new(bytes).read_proof(shape).map_err(|_| anyhow!("malformed proof"))?;
    ensure!(encode_proof(&proof) == bytes, "malformed proof");
    Ok(proof)
}

fn encode_proof(proof: &Proof) -> Vec<u8> {
    let mut bytes = Vec::new();
    bytes.write_proof(proof).expect("a vector takes any bytes");
    bytes
}

fn decode_parts(mut bytes: &[u8]) -> Result<Vec<&[u8]>> {
    let mut parts = Vec::new();
    while !bytes.is_empty() {
        let (length, rest) = bytes.split_first_chunk().context("truncated length")?;
        let length = u32::from_le_bytes(*length) as usize;
        let (part, rest) = rest.split_at_checked(length).context("truncated part")?;
        parts.push(part);
        bytes = rest;
    }
    Ok(parts)
}

fn decode_elements(bytes: &[u8]) -> Result<Vec<F>> {
    let decode = |word: &[u8]| {
        let value = u64::from_le_bytes(word.try_into()?);
        ensure!(value < F::ORDER, "not a field element");
        Ok(F::from_canonical_u64(value))
    };
    bytes.chunks(8).map(decode).collect()
}

fn encode_elements(elements: &[F]) -> Vec<u8> {
    elements.iter().flat_map(|element| element.to_canonical_u64().to_le_bytes()).collect()
}
