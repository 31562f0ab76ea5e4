//! keys.bin: the two shapes of proof, plain and hiding, and a verification key for each level.
//! Level 0 is the chunk. The joins follow, then the wrap, then the merges.

use std::ops::Range;

use anyhow::{anyhow, bail, ensure, Context, Result};
use plonky2::field::types::Field;
use plonky2::gates::noop::NoopGate;
use plonky2::hash::{hash_types::HashOut, merkle_tree::MerkleCap};
use plonky2::plonk::circuit_data::{CircuitConfig, VerifierOnlyCircuitData};
use plonky2::util::serialization::DefaultGateSerializer;

use crate::circuit::{lay_out, CHUNK_RECORDS};
use crate::{decode_elements, decode_parts, encode_elements, Builder, Shape, C, F};

pub const WRAP_LEVEL: usize = 13;
const LEVELS: usize = WRAP_LEVEL + 9;
/// The circuit's digest, and the 16 hashes that commit to its constants and wiring.
pub const KEY_ELEMENTS: usize = 4 * 17;

pub struct Keys {
    shapes: [Shape; 2],
    pub keys: Vec<Vec<F>>,
}

pub fn child_levels(level: usize) -> Range<usize> {
    (if level > WRAP_LEVEL { WRAP_LEVEL } else { 0 })..level
}

impl Keys {
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let [plain, hiding, ref keys @ ..] = decode_parts(bytes)?[..] else { bail!("no shapes") };
        let shape = |bytes: &[u8]| {
            Shape::from_bytes(bytes.to_vec(), &DefaultGateSerializer)
                .map_err(|_| anyhow!("malformed shape"))
        };
        let keys = keys.iter().map(|key| decode_elements(key)).collect::<Result<_>>()?;
        Ok(Self { shapes: [shape(plain)?, shape(hiding)?], keys })
    }

    fn encode(&self) -> Vec<u8> {
        let shapes = self.shapes.iter().map(|shape| shape.to_bytes(&DefaultGateSerializer));
        let shapes = shapes.map(|bytes| bytes.expect("the gates are the library's"));
        let parts = shapes.chain(self.keys.iter().map(|key| encode_elements(key)));
        parts.flat_map(|part| [(part.len() as u32).to_le_bytes().to_vec(), part].concat()).collect()
    }

    pub fn shape(&self, level: usize) -> &Shape {
        &self.shapes[usize::from(level >= WRAP_LEVEL)]
    }

    pub fn key(&self, level: usize) -> Result<VerifierOnlyCircuitData<C, 2>> {
        let key = self.keys.get(level).context("no such level")?;
        let mut cap: Vec<_> = key.chunks(4).map(|it| HashOut::from_vec(it.to_vec())).collect();
        let circuit_digest = cap.remove(0);
        Ok(VerifierOnlyCircuitData { constants_sigmas_cap: MerkleCap(cap), circuit_digest })
    }
}

/// Builds every circuit, from the lowest level up. Nothing in it is secret or random.
pub fn generate_keys(configs: [CircuitConfig; 2], report: fn(String)) -> Result<Vec<u8>> {
    let placeholder = |level: usize| vec![F::from_canonical_usize(level); KEY_ELEMENTS];
    let mut keys =
        Keys { shapes: configs.map(first_shape), keys: (0..LEVELS).map(placeholder).collect() };
    // A circuit's shape depends on the shape that it verifies, so iterate until neither changes.
    for (at, levels) in [[0, WRAP_LEVEL - 1], [WRAP_LEVEL, LEVELS - 1]].into_iter().enumerate() {
        let mut before = None;
        while before.as_ref() != Some(&keys.shapes[at]) {
            before = Some(keys.shapes[at].clone());
            for level in levels {
                let layout = lay_out(&keys, level, CHUNK_RECORDS, 0);
                let rows = layout.builder.num_gates();
                keys.shapes[at] = layout.padded(&keys).build(false).data.common;
                report(format!("level {level}: {rows} of {} rows", keys.shapes[at].degree()));
            }
        }
    }
    for level in 0..LEVELS {
        let data = lay_out(&keys, level, CHUNK_RECORDS, 0).padded(&keys).build(true).data;
        ensure!(data.common == *keys.shape(level), "level {level} has a shape of its own");
        let VerifierOnlyCircuitData { constants_sigmas_cap, circuit_digest } = data.verifier_only;
        keys.keys[level] =
            [circuit_digest.elements.to_vec(), constants_sigmas_cap.flatten()].concat();
        report(format!("level {level}: key {:?}", circuit_digest.elements));
    }
    Ok(keys.encode())
}

fn first_shape(config: CircuitConfig) -> Shape {
    let mut builder = Builder::new(config);
    builder.add_virtual_public_input_arr::<9>();
    while builder.num_gates() <= 1 << 12 {
        builder.add_gate(NoopGate, vec![]);
    }
    builder.build_with_options::<C>(false).common
}
