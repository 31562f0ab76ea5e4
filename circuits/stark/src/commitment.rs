//! Winterfell's Merkle tree, with one encoding for each opening. Its own accepts unused nodes,
//! unused leaves and padded lengths, so anybody could turn a valid proof into another.

use winter_utils::{ByteReader, ByteWriter, Deserializable, DeserializationError, Serializable};
use winterfell::{
    crypto::{
        hashers::Blake3_256, BatchMerkleProof, Hasher, MerkleTree, MerkleTreeError,
        VectorCommitment,
    },
    math::fields::f64::BaseElement as Felt,
};

pub type Hash = Blake3_256<Felt>;
type Digest = <Hash as Hasher>::Digest;
type Tree = MerkleTree<Hash>;
type Checked<Value> = Result<Value, MerkleTreeError>;

pub struct StrictTree(Tree);
pub struct Opening(BatchMerkleProof<Hash>);

impl VectorCommitment<Hash> for StrictTree {
    type Options = ();
    type Proof = <Tree as VectorCommitment<Hash>>::Proof;
    type MultiProof = Opening;
    type Error = MerkleTreeError;

    fn with_options(items: Vec<Digest>, _: ()) -> Checked<Self> {
        Tree::new(items).map(Self)
    }

    fn commitment(&self) -> Digest {
        self.0.commitment()
    }

    fn domain_len(&self) -> usize {
        self.0.domain_len()
    }

    fn get_proof_domain_len(proof: &Self::Proof) -> usize {
        Tree::get_proof_domain_len(proof)
    }

    fn get_multiproof_domain_len(proof: &Opening) -> usize {
        1_usize.checked_shl(proof.0.depth.into()).unwrap_or(0)
    }

    fn open(&self, index: usize) -> Checked<(Digest, Self::Proof)> {
        self.0.open(index)
    }

    fn open_many(&self, indexes: &[usize]) -> Checked<(Vec<Digest>, Opening)> {
        self.0.open_many(indexes).map(|(items, proof)| (items, Opening(proof)))
    }

    fn verify(root: Digest, index: usize, item: Digest, proof: &Self::Proof) -> Checked<()> {
        Tree::verify(root, index, item, proof)
    }

    fn verify_many(root: Digest, at: &[usize], items: &[Digest], proof: &Opening) -> Checked<()> {
        let nodes: usize = proof.0.nodes.iter().map(Vec::len).sum();
        if items.len() != at.len() || nodes != siblings_needed(at, proof.0.depth) {
            return Err(MerkleTreeError::InvalidProof);
        }
        Tree::verify_many(root, at, items, &proof.0)
    }
}

fn siblings_needed(indexes: &[usize], depth: u8) -> usize {
    let mut level = indexes.to_vec();
    level.sort_unstable();
    let mut needed = 0;
    for _ in 0..depth {
        let known = level.len();
        level.iter_mut().for_each(|index| *index /= 2);
        level.dedup();
        needed += 2 * level.len() - known;
    }
    needed
}

/// Each count is one byte: there are fewer than 256 queries, and fewer levels.
impl Serializable for Opening {
    fn write_into<W: ByteWriter>(&self, target: &mut W) {
        target.write_u8(self.0.depth);
        target.write_u8(self.0.nodes.len() as u8);
        for nodes in &self.0.nodes {
            target.write_u8(nodes.len() as u8);
            target.write_many(nodes);
        }
    }
}

impl Deserializable for Opening {
    fn read_from<R: ByteReader>(source: &mut R) -> Result<Self, DeserializationError> {
        let depth = source.read_u8()?;
        let mut nodes = Vec::new();
        for _ in 0..source.read_u8()? {
            let count = source.read_u8()?;
            nodes.push(source.read_many(count.into())?);
        }
        Ok(Self(BatchMerkleProof { nodes, depth }))
    }
}
