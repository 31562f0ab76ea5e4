//! The four kinds of circuit. A chunk sums records, and a join adds two neighbouring parts of one
//! commitment. A wrap hides the proof of a whole commitment, and a merge adds two hiding proofs.

use anyhow::{ensure, Result};
use plonky2::gates::noop::NoopGate;
use plonky2::iop::target::Target;
use plonky2::iop::witness::{PartialWitness, WitnessWrite};
use plonky2::plonk::circuit_data::CircuitData;
use plonky2::plonk::proof::ProofTarget;

use crate::keys::{Keys, WRAP_LEVEL};
use crate::rules::{Layout, Statement};
use crate::{hash, Builder, Proof, C, F};

pub const CHUNK_RECORDS: usize = 2048;

pub struct Circuit {
    pub data: CircuitData<F, C, 2>,
    inputs: Vec<Target>,
    proofs: Vec<ProofTarget<2>>,
}

pub fn lay_out(keys: &Keys, level: usize, records: usize, omitted: u16) -> Layout {
    let mut config = keys.shape(level).config.clone();
    if omitted != 0 {
        // Such a circuit is only evaluated, and may be too small for the rounds of a hiding proof.
        config = keys.shape(0).config.clone();
    }
    let builder = Builder::new(config);
    let mut layout = Layout { builder, level, omitted, inputs: vec![], proofs: vec![] };
    let statement = match level {
        0 => chunk(&mut layout, records),
        WRAP_LEVEL => wrap(&mut layout, keys),
        _ => pair(&mut layout, keys),
    };
    layout.builder.register_public_inputs(&statement.targets());
    layout
}

/// A chunk's inputs are a salt, a position, seven for each record, and two carries.
pub fn records_in(inputs: usize) -> usize {
    inputs.saturating_sub(7) / 7
}

fn chunk(layout: &mut Layout, records: usize) -> Statement {
    let [_, _, _, _, first] = layout.input();
    let zero = layout.builder.zero();
    let (mut count, mut sum) = (zero, [zero; 3]);
    for _ in 0..records {
        let (amount, present) = layout.record();
        count = layout.builder.add(count, present);
        for (total, limb) in sum.iter_mut().zip(amount) {
            *total = layout.builder.mul_add(present, limb, *total);
        }
    }
    let digest = hash::digest_in(&mut layout.builder, hash::CHUNK, &layout.inputs);
    Statement { digest, first, count, sum: layout.carried(sum) }
}

/// The verifier recomputes a merge's digest from a list of commitments, in which it sees repeats.
fn pair(layout: &mut Layout, keys: &Keys) -> Statement {
    let (left, right) = (layout.child(keys, 0), layout.child(keys, 1));
    let is_join = layout.level < WRAP_LEVEL;
    if is_join {
        layout.assert_adjacent(&left, &right);
    }
    let builder = &mut layout.builder;
    let tag = if is_join { hash::JOIN } else { hash::MERGE };
    let digest = hash::digest_in(builder, tag, &[left.digest, right.digest].concat());
    let count = builder.add(left.count, right.count);
    let sum = std::array::from_fn(|at| builder.add(left.sum[at], right.sum[at]));
    Statement { digest, first: left.first, count, sum: layout.carried(sum) }
}

/// The context is a hash of the commitment that the chain holds.
fn wrap(layout: &mut Layout, keys: &Keys) -> Statement {
    let (whole, context) = (layout.child(keys, 0), layout.input::<4>());
    layout.assert_from_start(&whole);
    let bound = [&context[..], &whole.digest, &[whole.count]].concat();
    Statement { digest: hash::digest_in(&mut layout.builder, hash::WRAP, &bound), ..whole }
}

impl Layout {
    /// Adds its shape's gates and rows, so that one recursive verifier fits several levels.
    pub fn padded(mut self, keys: &Keys) -> Self {
        let shape = keys.shape(self.level);
        for gate in &shape.gates {
            self.builder.add_gate_to_gate_set(gate.clone());
        }
        while self.builder.num_gates() <= shape.degree() / 2 {
            self.builder.add_gate(NoopGate, vec![]);
        }
        self
    }

    /// Without its key, a circuit is far cheaper to build but cannot prove.
    pub fn build(self, with_key: bool) -> Circuit {
        let data = self.builder.build_with_options(with_key);
        Circuit { data, inputs: self.inputs, proofs: self.proofs }
    }
}

impl Circuit {
    pub fn witness(&self, inputs: &[F], proofs: &[Proof]) -> Result<PartialWitness<F>> {
        ensure!(inputs.len() == self.inputs.len(), "wrong number of inputs");
        ensure!(proofs.len() == self.proofs.len(), "wrong number of proofs");
        let mut witness = PartialWitness::new();
        witness.set_target_arr(&self.inputs, inputs)?;
        for (target, proof) in self.proofs.iter().zip(proofs) {
            witness.set_proof_target(target, proof)?;
        }
        Ok(witness)
    }
}
