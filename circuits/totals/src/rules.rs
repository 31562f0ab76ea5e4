//! Every constraint that is not the computation of an output. Each has a number, so that a test
//! can leave it out and see its forgery pass. The numbers are those of circuits/test/totals.

use plonky2::field::types::Field;
use plonky2::hash::hash_types::{HashOut, HashOutTarget, MerkleCapTarget};
use plonky2::iop::target::{BoolTarget, Target};
use plonky2::plonk::circuit_data::VerifierCircuitTarget;
use plonky2::plonk::proof::{ProofTarget, ProofWithPublicInputsTarget};

use crate::keys::{child_levels, Keys, KEY_ELEMENTS};
use crate::{hash, Builder, C, F};

const PRESENT: usize = 0;
const ADJACENT: usize = 1;
const FROM_START: usize = 2;
/// These have two numbers each: for the low and the high limb, or the left and the right child.
const AMOUNT: usize = 3;
const CARRY: usize = 5;
const LIMB: usize = 7;
const KEY: usize = 9;
const PROOF: usize = 11;

const LIMB_BITS: usize = 48;
const CARRY_BITS: usize = 12;

/// A proof's public inputs. The sum has limbs of 48 bits, the lowest first.
#[derive(Clone, Copy)]
pub struct Statement {
    pub digest: [Target; 4],
    /// The position of the first record in its commitment.
    pub first: Target,
    pub count: Target,
    pub sum: [Target; 3],
}

impl Statement {
    pub fn targets(&self) -> Vec<Target> {
        [&self.digest[..], &[self.first, self.count], &self.sum].concat()
    }
}

/// A circuit in the making. The prover supplies `inputs` and `proofs` in this order.
pub struct Layout {
    pub builder: Builder,
    pub level: usize,
    pub omitted: u16,
    pub inputs: Vec<Target>,
    pub proofs: Vec<ProofTarget<2>>,
}

impl Layout {
    pub fn input<const N: usize>(&mut self) -> [Target; N] {
        let targets = self.builder.add_virtual_target_arr();
        self.inputs.extend(targets);
        targets
    }

    fn rule(&mut self, number: usize, constrain: impl FnOnce(&mut Builder)) {
        if self.omitted & (1 << number) == 0 {
            constrain(&mut self.builder);
        }
    }

    /// A record's hash, its amount in two limbs, and 1; or padding, which ends in 0.
    pub fn record(&mut self) -> ([Target; 2], Target) {
        let [_, _, _, _, low, high, present] = self.input();
        self.rule(PRESENT, |it| it.assert_bool(BoolTarget::new_unsafe(present)));
        for (at, limb) in [low, high].into_iter().enumerate() {
            self.rule(AMOUNT + at, |it| it.range_check(limb, LIMB_BITS));
        }
        ([low, high], present)
    }

    /// Propagates carries, so that the limbs stay far below the modulus and show only their total.
    pub fn carried(&mut self, mut sum: [Target; 3]) -> [Target; 3] {
        let weight = -F::from_canonical_u64(1 << LIMB_BITS);
        for at in 0..2 {
            let [carry] = self.input();
            sum[at] = self.builder.mul_const_add(weight, carry, sum[at]);
            sum[at + 1] = self.builder.add(sum[at + 1], carry);
            self.rule(CARRY + at, |it| it.range_check(carry, CARRY_BITS));
            self.rule(LIMB + at, |it| it.range_check(sum[at], LIMB_BITS));
        }
        sum
    }

    pub fn assert_adjacent(&mut self, left: &Statement, right: &Statement) {
        let end = self.builder.add(left.first, left.count);
        self.rule(ADJACENT, |it| it.connect(end, right.first));
    }

    pub fn assert_from_start(&mut self, statement: &Statement) {
        self.rule(FROM_START, |it| it.assert_zero(statement.first));
    }

    /// A statement that is proved under the key of a lower level. Those keys are constants.
    pub fn child(&mut self, keys: &Keys, side: usize) -> Statement {
        let (digest, [first, count], sum) = (self.input(), self.input(), self.input());
        let statement = Statement { digest, first, count, sum };
        let ([choice], key) = (self.input(), self.input::<KEY_ELEMENTS>());
        let levels = child_levels(self.level);
        let shape = keys.shape(levels.start);
        self.rule(KEY + side, |it| {
            // Every table has 16 rows, so that all levels use the same gate.
            let table = keys.keys[levels].iter().cycle().take(16);
            let digests = table.map(|key| HashOut { elements: hash::digest(hash::KEY, key) });
            let constants = digests.map(|digest| it.constant_hash(digest)).collect();
            let pinned = it.random_access_hash(choice, constants);
            let elements = hash::digest_in(it, hash::KEY, &key);
            it.connect_hashes(pinned, HashOutTarget { elements });
        });
        let mut added = None;
        self.rule(PROOF + side, |it| {
            let proof = it.add_virtual_proof_with_pis(shape).proof;
            added = Some(proof.clone());
            let child = ProofWithPublicInputsTarget { proof, public_inputs: statement.targets() };
            it.verify_proof::<C>(&child, &key_target(&key), shape);
        });
        self.proofs.extend(added);
        statement
    }
}

fn key_target(key: &[Target]) -> VerifierCircuitTarget {
    let mut cap: Vec<_> = key.chunks(4).map(|it| HashOutTarget::from_vec(it.to_vec())).collect();
    let circuit_digest = cap.remove(0);
    VerifierCircuitTarget { constants_sigmas_cap: MerkleCapTarget(cap), circuit_digest }
}
