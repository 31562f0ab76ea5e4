//! Winterfell's prover and verifier under one set of options.

use winter_air::proof::Context;
use winterfell::{
    crypto::{DefaultRandomCoin, ElementHasher},
    math::{
        fields::{f64::BaseElement as Felt, CubeExtension},
        FieldElement,
    },
    matrix::ColMatrix,
    AcceptableOptions, AuxRandElements, BatchingMethod, CompositionPoly, CompositionPolyTrace,
    ConstraintCompositionCoefficients, DefaultConstraintCommitment, DefaultConstraintEvaluator,
    DefaultTraceLde, FieldExtension, PartitionOptions, Proof, ProofOptions, Prover, StarkDomain,
    TraceInfo, TracePolyTable, TraceTable,
};

use crate::air::{TreeAir, ASSERTIONS, CONSTRAINTS, ROWS, WIDTH};
use crate::commitment::{Hash, StrictTree};
use crate::statement::{padded, Statement};

const QUERIES: usize = 82;
const BLOWUP: usize = 8;
const GRINDING_BITS: u32 = 16;
const FOLDING: usize = 8;
const REMAINDER_DEGREE_MAX: usize = 255;

pub const OPTIONS: ProofOptions = ProofOptions::new(
    QUERIES,
    BLOWUP,
    GRINDING_BITS,
    FieldExtension::Cubic,
    FOLDING,
    REMAINDER_DEGREE_MAX,
    BatchingMethod::Linear,
    BatchingMethod::Linear,
);

type Coin = DefaultRandomCoin<Hash>;

/// Why a proof is refused. The numbers are the TypeScript side's.
pub enum Fault {
    Statement = 1,
    Encoding = 2,
    Options = 3,
    Remainder = 4,
    NotProved = 5,
}

pub fn trace_info(updates: usize) -> TraceInfo {
    TraceInfo::new(WIDTH, padded(updates) * ROWS)
}

fn context(updates: usize) -> Context {
    Context::new::<Felt>(trace_info(updates), OPTIONS, CONSTRAINTS + ASSERTIONS)
}

/// By Winterfell's estimate in the list-decoding regime, with no conjecture.
pub fn proven_bits(updates: usize) -> u32 {
    Proof { context: context(updates), ..Proof::new_dummy() }.proven_security::<Hash>().ldr_bits()
}

pub fn verify(statement: Statement, bytes: &[u8]) -> Result<(), Fault> {
    let proof = Proof::from_bytes(bytes).map_err(|_| Fault::Encoding)?;
    if proof.to_bytes() != bytes {
        return Err(Fault::Encoding);
    }
    // A proof states these itself, and the last two are not in the transcript.
    let context = context(statement.count);
    let layers = OPTIONS.to_fri_options().num_fri_layers(context.lde_domain_size());
    let fri = &proof.fri_proof;
    if proof.context != context || fri.num_layers() != layers || fri.num_partitions() != 1 {
        return Err(Fault::Options);
    }
    check_remainder(&proof, layers)?;
    let options = AcceptableOptions::OptionSet(vec![OPTIONS]);
    winterfell::verify::<TreeAir, Hash, Coin, StrictTree>(proof, statement, &options)
        .map_err(|_| Fault::NotProved)
}

/// Winterfell 0.13.1 puts the commitment to FRI's last polynomial into the transcript, but never
/// compares it with the polynomial. A forger could then fit one to the queries after seeing them.
fn check_remainder(proof: &Proof, layers: usize) -> Result<(), Fault> {
    let remainder = proof.fri_proof.parse_remainder::<CubeExtension<Felt>>();
    let commitments = proof.commitments.clone().parse::<Hash>(1, layers);
    let (Ok(remainder), Ok((_, _, fri))) = (remainder, commitments) else {
        return Err(Fault::Encoding);
    };
    (fri.last() == Some(&Hash::hash_elements(&remainder))).then_some(()).ok_or(Fault::Remainder)
}

/// Does not check the trace: one that breaks a constraint gives a proof that `verify` refuses.
pub fn prove(statement: Statement, cells: Vec<Felt>) -> Option<Vec<u8>> {
    if cells.len() != statement.updates.len() * ROWS * WIDTH {
        return None;
    }
    let column = |at| cells.iter().skip(at).step_by(WIDTH).copied().collect();
    let trace = TraceTable::init((0..WIDTH).map(column).collect());
    drop(cells);
    TreeProver(statement).prove(trace).ok().map(|proof| proof.to_bytes())
}

struct TreeProver(Statement);

impl Prover for TreeProver {
    type BaseField = Felt;
    type Air = TreeAir;
    type Trace = TraceTable<Felt>;
    type HashFn = Hash;
    type VC = StrictTree;
    type RandomCoin = Coin;
    type TraceLde<E: FieldElement<BaseField = Felt>> = DefaultTraceLde<E, Hash, StrictTree>;
    type ConstraintCommitment<E: FieldElement<BaseField = Felt>> =
        DefaultConstraintCommitment<E, Hash, StrictTree>;
    type ConstraintEvaluator<'a, E: FieldElement<BaseField = Felt>> =
        DefaultConstraintEvaluator<'a, TreeAir, E>;

    fn get_pub_inputs(&self, _: &Self::Trace) -> Statement {
        self.0.clone()
    }

    fn options(&self) -> &ProofOptions {
        &OPTIONS
    }

    fn new_trace_lde<E: FieldElement<BaseField = Felt>>(
        &self,
        info: &TraceInfo,
        trace: &ColMatrix<Felt>,
        domain: &StarkDomain<Felt>,
        partitions: PartitionOptions,
    ) -> (Self::TraceLde<E>, TracePolyTable<E>) {
        DefaultTraceLde::new(info, trace, domain, partitions)
    }

    fn new_evaluator<'a, E: FieldElement<BaseField = Felt>>(
        &self,
        air: &'a TreeAir,
        randomness: Option<AuxRandElements<E>>,
        coefficients: ConstraintCompositionCoefficients<E>,
    ) -> Self::ConstraintEvaluator<'a, E> {
        DefaultConstraintEvaluator::new(air, randomness, coefficients)
    }

    fn build_constraint_commitment<E: FieldElement<BaseField = Felt>>(
        &self,
        composition: CompositionPolyTrace<E>,
        columns: usize,
        domain: &StarkDomain<Felt>,
        partitions: PartitionOptions,
    ) -> (Self::ConstraintCommitment<E>, CompositionPoly<E>) {
        DefaultConstraintCommitment::new(composition, columns, domain, partitions)
    }
}
