//! What a proof states: these updates, in order, take the tree from one root to another.

use winterfell::math::{fields::f64::BaseElement as Felt, FieldElement, StarkField, ToElements};

pub const DEPTH: usize = 21;
pub const LIMB_BITS: usize = 32;
pub const UPDATES_MAX: usize = 1024;

/// Names this AIR in the transcript. Any change to the constraints needs a new value.
const AIR_ID: &[u8; 16] = b"pyralog.tree.v1\0";
const HEADER_LENGTH: usize = 16;
const UPDATE_LENGTH: usize = 14;

/// A digest, or a balance as four limbs with the least significant first.
pub type Word = [Felt; 4];

#[derive(Clone)]
pub struct Update {
    pub index: Felt,
    /// The amount's limbs, each negated for a debit.
    pub delta: Word,
    /// One if the new balance must be zero.
    pub drains: Felt,
    /// The part of the leaf that is not its balance, before and after.
    pub tags: [Word; 2],
}

#[derive(Clone)]
pub struct Statement {
    /// Enters only the transcript, which binds the proof to it.
    pub context: [Word; 2],
    pub old_root: Word,
    pub new_root: Word,
    /// The number of updates before padding.
    pub count: usize,
    /// Padded to a power of two by updates that leave the last leaf as it is.
    pub updates: Vec<Update>,
}

impl Statement {
    /// Context (8 elements), old root, new root; then for each update its index, its mode (credit
    /// 0, debit 1, debit of the whole balance 2), amount, old tag and new tag.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let elements = decode_elements(bytes)?;
        let (header, rest) = elements.split_at_checked(HEADER_LENGTH)?;
        let count = rest.len() / UPDATE_LENGTH;
        if rest.len() % UPDATE_LENGTH != 0 || count > UPDATES_MAX {
            return None;
        }
        let mut updates: Vec<_> =
            rest.chunks(UPDATE_LENGTH).map(decode_update).collect::<Option<_>>()?;
        let Update { index, tags: [_, tag], .. } = *updates.last()?;
        let padding = Update { index, delta: [Felt::ZERO; 4], drains: Felt::ZERO, tags: [tag; 2] };
        updates.resize(padded(count), padding);
        let context = [word(header, 0), word(header, 4)];
        Some(Self {
            context,
            old_root: word(header, 8),
            new_root: word(header, 12),
            count,
            updates,
        })
    }
}

/// Every public input enters the transcript before the first challenge.
impl ToElements<Felt> for Statement {
    fn to_elements(&self) -> Vec<Felt> {
        let mut elements: Vec<_> = AIR_ID.iter().map(|&byte| Felt::from(byte)).collect();
        elements.extend(self.context.as_flattened());
        elements.extend(self.old_root);
        elements.extend(self.new_root);
        elements.push(Felt::new(self.count as u64));
        for update in &self.updates {
            elements.extend([update.index, update.drains]);
            elements.extend(update.delta);
            elements.extend(update.tags.as_flattened());
        }
        elements
    }
}

pub fn padded(count: usize) -> usize {
    count.next_power_of_two().max(2)
}

fn decode_update(elements: &[Felt]) -> Option<Update> {
    let (index, mode, amount) = (elements[0], elements[1].as_int(), word(elements, 2));
    let is_in_range = index.as_int() >> DEPTH == 0
        && mode <= 2
        && amount.iter().all(|limb| limb.as_int() >> LIMB_BITS == 0);
    is_in_range.then(|| Update {
        index,
        delta: if mode == 0 { amount } else { amount.map(|limb| -limb) },
        drains: Felt::from(mode == 2),
        tags: [word(elements, 6), word(elements, 10)],
    })
}

/// Eight bytes each, little-endian. Returns `None` unless all are below the modulus.
pub fn decode_elements(bytes: &[u8]) -> Option<Vec<Felt>> {
    let (chunks, rest) = bytes.as_chunks::<8>();
    let decode = |&chunk| {
        let value = u64::from_le_bytes(chunk);
        (value < Felt::MODULUS).then(|| Felt::new(value))
    };
    rest.is_empty().then(|| chunks.iter().map(decode).collect())?
}

pub fn encode_elements(elements: &[Felt]) -> Vec<u8> {
    elements.iter().flat_map(|element| element.as_int().to_le_bytes()).collect()
}

pub fn word<E: Copy>(elements: &[E], start: usize) -> [E; 4] {
    core::array::from_fn(|at| elements[start + at])
}
