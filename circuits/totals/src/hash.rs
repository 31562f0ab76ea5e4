//! A Poseidon sponge in overwrite mode, outside and inside a circuit. A tag in the capacity
//! separates its uses. Each use has inputs of one length, so there is no padding.

use plonky2::field::types::Field;
use plonky2::hash::hashing::PlonkyPermutation;
use plonky2::hash::poseidon::{PoseidonHash, PoseidonPermutation};
use plonky2::iop::target::Target;

use crate::{Builder, F};

pub const CHUNK: u8 = 1;
pub const JOIN: u8 = 2;
pub const WRAP: u8 = 3;
pub const MERGE: u8 = 4;
pub const KEY: u8 = 5;

const RATE: usize = 8;

pub fn digest(tag: u8, input: &[F]) -> [F; 4] {
    let mut state = PoseidonPermutation::new([F::ZERO; 12]);
    state.set_elt(F::from_canonical_u8(tag), RATE);
    for block in input.chunks(RATE) {
        state.set_from_slice(block, 0);
        state.permute();
    }
    std::array::from_fn(|at| state.squeeze()[at])
}

pub fn digest_in(builder: &mut Builder, tag: u8, input: &[Target]) -> [Target; 4] {
    let mut state = PoseidonPermutation::new([builder.zero(); 12]);
    state.set_elt(builder.constant(F::from_canonical_u8(tag)), RATE);
    for block in input.chunks(RATE) {
        state.set_from_slice(block, 0);
        state = builder.permute::<PoseidonHash>(state);
    }
    std::array::from_fn(|at| state.as_ref()[at])
}
