//! The stored form of a member's log: a sequence of checksummed records. The first record is an
//! image of the whole state, and each later record adds entries.
//!
//! A crash may tear the last write, which is tolerated. Corruption of confirmed bytes must never be
//! mistaken for a torn write, because the member would forget its votes and acknowledgements. A
//! single flipped bit in a record is corrected.
use crate::codec::*;
use crate::store::Store;
use raft::eraftpb::HardState;
use std::borrow::Cow;

const HEADER: usize = 8; // length and checksum, four bytes each
const SECTOR_BYTES: usize = 512; // one sector, the smallest unit that a disk writes
const IMAGE: u8 = 1;
const ENTRIES: u8 = 2;

/// The stored log is damaged, or it belongs to another member.
pub struct Damaged;

impl From<Refused> for Damaged {
    fn from(_: Refused) -> Damaged {
        Damaged
    }
}

// --- checksums: CRC-32 as in zlib

fn checksum(payload: &[u8]) -> u32 {
    let mut crc = crc32fast::Hasher::new();
    crc.update(&(payload.len() as u32).to_le_bytes());
    crc.update(payload);
    crc.finalize()
}

/// Advances a CRC syndrome (the XOR of the expected and actual checksums) by one byte.
fn shift(error: u32) -> u32 {
    (0..8).fold(error, |error, _| (error >> 1) ^ (0xedb8_8320 * (error & 1)))
}

/// Corrects the single flipped bit that produces the CRC syndrome `error`, if there is one.
fn repair(payload: &[u8], error: u32) -> Option<Cow<'_, [u8]>> {
    if error.count_ones() == 1 {
        // the flipped bit is in the stored checksum, so the payload is intact
        return Some(payload.into());
    }
    // errors[bit] is the CRC syndrome that flipping this bit of the current byte would cause. The
    // search starts at the last byte.
    let mut errors: [u32; 8] = std::array::from_fn(|bit| shift(1 << bit));
    for at in (0..payload.len()).rev() {
        if let Some(bit) = errors.iter().position(|one| *one == error) {
            let mut payload = payload.to_vec();
            payload[at] ^= 1 << bit;
            return Some(payload.into());
        }
        errors = errors.map(shift);
    }
    None
}

// --- records

fn number_at(bytes: &[u8], at: usize) -> Option<u32> {
    Some(u32::from_le_bytes(bytes.get(at..at + 4)?.try_into().ok()?))
}

/// Returns the payload of the record at the beginning of `bytes` if it has this length and the
/// right checksum.
fn intact(bytes: &[u8], length: u32) -> Option<&[u8]> {
    let payload = bytes.get(HEADER..)?.get(..length as usize)?;
    (number_at(bytes, 4)? == checksum(payload)).then_some(payload)
}

fn repaired(bytes: &[u8]) -> Option<Cow<'_, [u8]>> {
    let length = number_at(bytes, 0)?;
    if let Some(payload) = intact(bytes, length) {
        return Some(payload.into());
    }
    if let Some(payload) = (0..32).find_map(|bit| intact(bytes, length ^ 1 << bit)) {
        return Some(payload.into());
    }
    let payload = bytes.get(HEADER..)?.get(..length as usize)?;
    repair(payload, number_at(bytes, 4)? ^ checksum(payload))
}

/// Whether the invalid record at the start of `bytes` looks like a torn write: it is truncated,
/// ends in zeros, or contains a whole sector of zeros.
fn torn(bytes: &[u8]) -> bool {
    let length = number_at(bytes, 0).map_or(usize::MAX, |length| length as usize);
    let Some(payload) = bytes.get(HEADER..).and_then(|rest| rest.get(..length)) else {
        return true;
    };
    let mut zeros = 0;
    let hole = payload.iter().any(|byte| {
        zeros = if *byte == 0 { zeros + 1 } else { 0 };
        zeros == SECTOR_BYTES
    });
    hole || zeros >= 4
}

/// Whether the damaged record at the start of `bytes` was once confirmed as durable, which rules
/// out a torn write. `write` is the sequence number of the last intact write before the damage.
///
/// Every record stores the sequence number of the latest write that was confirmed at the time. This
/// function therefore searches the remaining bytes for an intact record that confirms a write later
/// than `write`.
fn confirmed_later(bytes: &[u8], write: u64) -> bool {
    (1..bytes.len()).any(|at| {
        let length = number_at(bytes, at).filter(|length| *length >= 6);
        let payload = length.and_then(|length| intact(&bytes[at..], length));
        payload.is_some_and(|payload| {
            let mut from = Reader(payload);
            let (kind, _, confirmed) = (from.byte(), from.number(), from.number());
            kind.is_ok_and(|kind| kind == ENTRIES) && confirmed.is_ok_and(|it| it > write)
        })
    })
}

// --- writing: `out` must be empty

/// Writes the start of a record. `write` is the sequence number of the write that stores the record,
/// and `confirmed` is that of the latest write known to be durable.
fn begin(out: &mut Vec<u8>, kind: u8, write: u64, confirmed: u64, hard: &HardState) {
    out.extend_from_slice(&[0; HEADER]);
    out.push(kind);
    for number in [write, confirmed, hard.term, hard.vote, hard.commit] {
        put_number(out, number);
    }
}

fn end(out: &mut [u8]) {
    let crc = checksum(&out[HEADER..]);
    let length = (out.len() - HEADER) as u32;
    out[..4].copy_from_slice(&length.to_le_bytes());
    out[4..HEADER].copy_from_slice(&crc.to_le_bytes());
}

pub fn image(out: &mut Vec<u8>, store: &Store, group: u64, id: u64, write: u64) {
    begin(out, IMAGE, write, 0, &store.hard);
    let (index, term) = store.before();
    for number in [group, id, index, term] {
        put_number(out, number);
    }
    put_snapshot(out, store.snapshot());
    put_entries(out, store.entries().iter());
    end(out);
}

/// Writes the last `added` entries of the store.
pub fn addition(out: &mut Vec<u8>, store: &Store, added: usize, write: u64, confirmed: u64) {
    let entries = store.entries().range(store.entries().len() - added..);
    begin(out, ENTRIES, write, confirmed, &store.hard);
    put_number(out, entries.clone().next().map_or(0, |entry| entry.index));
    put_entries(out, entries);
    end(out);
}

// --- reading

fn get_hard(from: &mut Reader) -> Read<HardState> {
    let (term, vote, commit) = (from.number()?, from.number()?, from.number()?);
    Ok(HardState { term, vote, commit, ..Default::default() })
}

/// Reads an image of the store. Returns the store and the number of the write that stored it.
fn get_image(payload: &[u8], group: u64, id: u64) -> Result<(Store, u64), Damaged> {
    let mut from = Reader(payload);
    let (kind, write, _, hard) =
        (from.byte()?, from.number()?, from.number()?, get_hard(&mut from)?);
    if kind != IMAGE || from.number()? != group || from.number()? != id {
        return Err(Damaged);
    }
    let before = (from.number()?, from.number()?);
    let snapshot = get_snapshot(&mut from)?;
    let entries = get_entries(&mut from, &mut Pool::default(), before.0 + 1, before.1)?;
    from.end()?;
    Ok((Store::new(snapshot, before, entries, hard), write))
}

/// Adds the entries in a journal record to `store`. Returns the sequence number of the write that
/// stored the record.
fn add(store: &mut Store, pool: &mut Pool, payload: &[u8]) -> Result<u64, Damaged> {
    let mut from = Reader(payload);
    let (kind, write, _, hard) =
        (from.byte()?, from.number()?, from.number()?, get_hard(&mut from)?);
    let first = from.number()?;
    let entries = get_entries(&mut from, pool, first, 0)?;
    from.end()?;
    let follows = first > store.before().0 && first <= store.last() + 1;
    if kind != ENTRIES || !entries.is_empty() && !follows {
        return Err(Damaged);
    }
    store.append(entries);
    store.hard = hard;
    Ok(write)
}

pub fn read(log: &[u8], group: u64, id: u64) -> Result<Store, Damaged> {
    let first = repaired(log).ok_or(Damaged)?;
    let (mut store, mut write) = get_image(&first, group, id)?;
    let mut rest = &log[HEADER + first.len()..];
    let mut pool = Pool::default();
    while !rest.is_empty() {
        let Some(payload) = repaired(rest) else {
            if torn(rest) && !confirmed_later(rest, write) {
                break;
            }
            return Err(Damaged);
        };
        write = add(&mut store, &mut pool, &payload)?;
        rest = &rest[HEADER + payload.len()..];
    }
    Ok(store)
}
