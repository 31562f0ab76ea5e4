//! A STARK for batches of Merkle-tree balance updates, as a WebAssembly module with no imports.
//! circuits/src/stark calls it. Each function takes a buffer from `reserve` that holds a first part
//! of `split` bytes and a second part, and leaves its result in that buffer. A panic is a trap.

mod air;
mod commitment;
mod protocol;
mod statement;
mod trace;

use std::cell::RefCell;

use winterfell::{math::fields::f64::BaseElement as Felt, Air};

use protocol::Fault;
use statement::{decode_elements, encode_elements, Statement};

thread_local! {
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

#[no_mangle]
pub extern "C" fn reserve(length: usize) -> *const u8 {
    BUFFER.set(Vec::new());
    BUFFER.set(vec![0; length]);
    address()
}

#[no_mangle]
pub extern "C" fn address() -> *const u8 {
    BUFFER.with_borrow_mut(|buffer| buffer.as_mut_ptr().cast_const())
}

/// Eight elements to a digest.
#[no_mangle]
pub extern "C" fn hash(is_leaf: u32) -> usize {
    let capacity = if is_leaf == 0 { air::NODE_CAPACITY } else { air::LEAF_CAPACITY };
    answer(|input| {
        let rate = decode_elements(&input).filter(|rate| rate.len() == 8)?;
        Some(encode_elements(&trace::hash(capacity, &rate)))
    })
}

/// A statement and a witness to a trace.
#[no_mangle]
pub extern "C" fn trace(split: usize) -> usize {
    answer(|input| {
        let (statement, witness) = parts(input, split)?;
        Some(encode_elements(&trace::build(&statement, &witness)?))
    })
}

/// A statement and a trace to a proof.
#[no_mangle]
pub extern "C" fn prove(split: usize) -> usize {
    answer(|input| {
        parts(input, split).and_then(|(statement, cells)| protocol::prove(statement, cells))
    })
}

/// A statement and the rows from `first` on to pairs of 32-bit numbers: row and broken constraint.
#[no_mangle]
pub extern "C" fn violations(split: usize, first: usize) -> usize {
    answer(|input| {
        let (statement, cells) = parts(input, split)?;
        let info = protocol::trace_info(statement.count);
        let air = air::TreeAir::new(info, statement, protocol::OPTIONS);
        let found = trace::violations(&air, first, &cells);
        Some(
            found.as_flattened().iter().flat_map(|&number| (number as u32).to_le_bytes()).collect(),
        )
    })
}

/// A statement and a proof. Returns 0 or a `Fault`.
#[no_mangle]
pub extern "C" fn verify(split: usize) -> u32 {
    let input = BUFFER.take();
    let (statement, proof) = input.split_at(split);
    let statement = Statement::decode(statement).ok_or(Fault::Statement);
    statement.and_then(|it| protocol::verify(it, proof)).map_or_else(|fault| fault as u32, |()| 0)
}

#[no_mangle]
pub extern "C" fn proven_bits(updates: usize) -> u32 {
    protocol::proven_bits(updates)
}

fn parts(input: Vec<u8>, split: usize) -> Option<(Statement, Vec<Felt>)> {
    let (statement, elements) = input.split_at(split);
    Some((Statement::decode(statement)?, decode_elements(elements)?))
}

/// Returns the result's length. Malformed input is the caller's mistake, and traps.
fn answer(work: impl FnOnce(Vec<u8>) -> Option<Vec<u8>>) -> usize {
    let result = work(BUFFER.take()).expect("the input is well-formed");
    let length = result.len();
    BUFFER.set(result);
    length
}
