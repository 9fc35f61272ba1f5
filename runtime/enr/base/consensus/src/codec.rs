//! Encodes and decodes members, entries, snapshots and messages. All external input is validated
//! here, because the Raft engine panics on invalid input.
use bytes::{Bytes, BytesMut};
use protobuf::Message as _;
use raft::eraftpb::{
    ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState, Entry,
    EntryType, Message, MessageType, Snapshot,
};

pub const MAX_COMMAND: usize = 1 << 20;
pub const MAX_SNAPSHOT: usize = 1 << 30;
// during a membership change, the old and new members together may exceed this limit
pub const MAX_MEMBERS: usize = 64;

/// An exclusive upper bound for terms and indexes, low enough that the engine's additions cannot
/// overflow.
pub const MAX_NUMBER: u64 = 1 << 60;
const VERSION: u8 = 1;
/// The context string that the Raft engine attaches to vote requests during a leadership transfer.
const TRANSFER: &[u8] = b"CampaignTransfer";

/// The input is malformed.
#[derive(Debug)]
pub struct Refused;
pub type Read<T> = Result<T, Refused>;

fn require(condition: bool) -> Read<()> {
    if condition {
        Ok(())
    } else {
        Err(Refused)
    }
}

// --- integers and byte strings

pub fn put_number(out: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

pub fn put_bytes(out: &mut Vec<u8>, bytes: &[u8]) {
    put_number(out, bytes.len() as u64);
    out.extend_from_slice(bytes);
}

pub struct Reader<'a>(pub &'a [u8]);

impl Reader<'_> {
    pub fn byte(&mut self) -> Read<u8> {
        let (first, rest) = self.0.split_first().ok_or(Refused)?;
        self.0 = rest;
        Ok(*first)
    }

    #[inline(always)]
    pub fn number(&mut self) -> Read<u64> {
        match self.0 {
            [byte @ 0..=0x7f, rest @ ..] => {
                self.0 = rest;
                Ok(u64::from(*byte))
            }
            _ => self.long_number(),
        }
    }

    #[inline(never)]
    fn long_number(&mut self) -> Read<u64> {
        let mut number = 0;
        for shift in (0..64).step_by(7) {
            let byte = self.byte()?;
            require(shift < 63 || byte < 2)?;
            number |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Ok(number);
            }
        }
        Err(Refused)
    }

    /// Reads a term or an index.
    #[inline(always)]
    fn ordinal(&mut self) -> Read<u64> {
        let number = self.number()?;
        require(number < MAX_NUMBER)?;
        Ok(number)
    }

    fn bytes(&mut self, limit: usize) -> Read<&[u8]> {
        let size = self.number()?;
        require(size <= limit as u64 && size <= self.0.len() as u64)?;
        let (first, rest) = self.0.split_at(size as usize);
        self.0 = rest;
        Ok(first)
    }

    pub fn end(&self) -> Read<()> {
        require(self.0.is_empty())
    }
}

// --- members

/// The members of a group. All lists are in ascending order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Members {
    pub voters: Vec<u64>,
    /// During a membership change, decisions also need a majority of these previous voters.
    pub old_voters: Vec<u64>,
    pub learners: Vec<u64>,
    /// Old voters that become learners when the change ends.
    pub next_learners: Vec<u64>,
}

fn disjoint(one: &[u64], other: &[u64]) -> bool {
    one.iter().all(|id| other.binary_search(id).is_err())
}

impl Members {
    pub fn from_engine(state: &ConfState) -> Members {
        let sorted = |ids: &[u64]| {
            let mut ids = ids.to_vec();
            ids.sort_unstable();
            ids
        };
        Members {
            voters: sorted(&state.voters),
            old_voters: sorted(&state.voters_outgoing),
            learners: sorted(&state.learners),
            next_learners: sorted(&state.learners_next),
        }
    }

    pub fn to_engine(&self) -> ConfState {
        ConfState {
            voters: self.voters.clone(),
            voters_outgoing: self.old_voters.clone(),
            learners: self.learners.clone(),
            learners_next: self.next_learners.clone(),
            ..Default::default()
        }
    }

    pub fn changing(&self) -> bool {
        !self.old_voters.is_empty()
    }

    pub fn has(&self, id: u64) -> bool {
        self.lists().iter().any(|ids| ids.binary_search(&id).is_ok())
    }

    fn lists(&self) -> [&Vec<u64>; 4] {
        [&self.voters, &self.old_voters, &self.learners, &self.next_learners]
    }

    fn put(&self, out: &mut Vec<u8>) {
        for ids in self.lists() {
            put_number(out, ids.len() as u64);
            ids.iter().for_each(|id| put_number(out, *id));
        }
    }

    /// Reads a membership, and rejects any that would make the engine panic.
    fn get(from: &mut Reader) -> Read<Members> {
        let mut ids = || {
            let count = from.number()?;
            require(count <= 2 * MAX_MEMBERS as u64)?;
            let ids = (0..count).map(|_| from.number()).collect::<Read<Vec<u64>>>()?;
            require(ids.first() != Some(&0) && ids.windows(2).all(|two| two[0] < two[1]))?;
            Ok(ids)
        };
        let (voters, old_voters, learners, next_learners) = (ids()?, ids()?, ids()?, ids()?);
        require(!voters.is_empty())?;
        require(disjoint(&learners, &voters) && disjoint(&learners, &old_voters))?;
        require(disjoint(&next_learners, &voters))?;
        require(next_learners.iter().all(|id| old_voters.binary_search(id).is_ok()))?;
        Ok(Members { voters, old_voters, learners, next_learners })
    }
}

// --- entries of the log

/// An allocator for commands. Most commands are short and are freed at the same time, so many of
/// them share one block of memory.
#[derive(Default)]
pub struct Pool(BytesMut);

impl Pool {
    fn keep(&mut self, command: &[u8]) -> Bytes {
        const BLOCK: usize = 1 << 11;
        if self.0.capacity() < command.len() {
            self.0 = BytesMut::with_capacity(command.len().max(BLOCK));
        }
        self.0.extend_from_slice(command);
        self.0.split().freeze()
    }
}

fn put_change(out: &mut Vec<u8>, change: &ConfChangeV2) {
    put_number(out, change.changes.len() as u64);
    for one in &change.changes {
        out.push(one.change_type as u8);
        put_number(out, one.node_id);
    }
}

fn get_change(from: &mut Reader) -> Read<ConfChangeV2> {
    let count = from.number()?;
    require(count <= 4 * MAX_MEMBERS as u64)?;
    let mut changes = Vec::new();
    for _ in 0..count {
        let kind = match from.byte()? {
            0 => ConfChangeType::AddNode,
            1 => ConfChangeType::RemoveNode,
            2 => ConfChangeType::AddLearnerNode,
            _ => return Err(Refused),
        };
        changes.push((kind, from.number()?));
        require(changes[changes.len() - 1].1 != 0)?;
    }
    Ok(change_of(&changes))
}

/// Returns the engine's configuration change. A non-empty change enters joint consensus, and an
/// empty change leaves it.
pub fn change_of(changes: &[(ConfChangeType, u64)]) -> ConfChangeV2 {
    let mut change = ConfChangeV2::default();
    if !changes.is_empty() {
        change.transition = ConfChangeTransition::Explicit;
    }
    let single = |&(kind, id): &(ConfChangeType, u64)| ConfChangeSingle {
        change_type: kind,
        node_id: id,
        ..Default::default()
    };
    change.changes = changes.iter().map(single).collect::<Vec<_>>().into();
    change
}

/// Decodes the configuration change in a log entry. The Raft engine stores it in its own format.
pub fn change_in(entry: &Entry) -> ConfChangeV2 {
    ConfChangeV2::parse_from_bytes(&entry.data).unwrap_or_default()
}

fn put_entry(out: &mut Vec<u8>, entry: &Entry) {
    put_number(out, entry.term);
    if entry.entry_type == EntryType::EntryNormal {
        out.push(0);
        put_bytes(out, &entry.data);
    } else {
        out.push(1);
        put_change(out, &change_in(entry));
    }
}

fn get_entry(from: &mut Reader, pool: &mut Pool, index: u64) -> Read<Entry> {
    let mut entry = Entry { index, term: from.ordinal()?, ..Default::default() };
    if from.byte()? == 0 {
        entry.data = pool.keep(from.bytes(MAX_COMMAND)?);
    } else {
        entry.entry_type = EntryType::EntryConfChangeV2;
        entry.data = get_change(from)?.write_to_bytes().map_err(|_| Refused)?.into();
    }
    Ok(entry)
}

/// Writes entries with consecutive indexes. Their terms never decrease.
pub fn put_entries<'a>(out: &mut Vec<u8>, entries: impl ExactSizeIterator<Item = &'a Entry>) {
    put_number(out, entries.len() as u64);
    entries.for_each(|entry| put_entry(out, entry));
}

pub fn get_entries(
    from: &mut Reader,
    pool: &mut Pool,
    index: u64,
    mut term: u64,
) -> Read<Vec<Entry>> {
    let count = from.number()?;
    // reject impossible counts: each entry takes at least one byte
    require(count <= from.0.len() as u64)?;
    let mut entries = Vec::with_capacity(count as usize);
    for i in 0..count {
        let entry = get_entry(from, pool, index + i)?;
        require(entry.term >= term && entry.term > 0)?;
        term = entry.term;
        entries.push(entry);
    }
    Ok(entries)
}

// --- snapshots

pub fn put_snapshot(out: &mut Vec<u8>, snapshot: &Snapshot) {
    let about = snapshot.get_metadata();
    put_number(out, about.index);
    if about.index > 0 {
        put_number(out, about.term);
        Members::from_engine(about.get_conf_state()).put(out);
        put_bytes(out, &snapshot.data);
    }
}

/// Reads a snapshot. It is empty, with index 0, if the member has not heard from its group yet.
pub fn get_snapshot(from: &mut Reader) -> Read<Snapshot> {
    let mut snapshot = Snapshot::default();
    let index = from.ordinal()?;
    if index > 0 {
        let about = snapshot.mut_metadata();
        about.index = index;
        about.term = from.ordinal()?;
        require(about.term > 0)?;
        about.set_conf_state(Members::get(from)?.to_engine());
        snapshot.data = Bytes::copy_from_slice(from.bytes(MAX_SNAPSHOT)?);
    }
    Ok(snapshot)
}

// --- messages

const KINDS: [MessageType; 10] = [
    MessageType::MsgAppend,
    MessageType::MsgAppendResponse,
    MessageType::MsgRequestVote,
    MessageType::MsgRequestVoteResponse,
    MessageType::MsgSnapshot,
    MessageType::MsgHeartbeat,
    MessageType::MsgHeartbeatResponse,
    MessageType::MsgTimeoutNow,
    MessageType::MsgRequestPreVote,
    MessageType::MsgRequestPreVoteResponse,
];

const REJECT: u8 = 1;
const FORCE: u8 = 2;
const IDLE: u8 = 4;

/// Whether the engine's context in such a message is a read round; see read.rs. On the wire, the
/// round replaces the index, which these messages do not use.
fn has_read_round(kind: MessageType) -> bool {
    matches!(kind, MessageType::MsgHeartbeat | MessageType::MsgHeartbeatResponse)
}

/// Writes a message. `idle` signals that the group may become idle after this message.
pub fn put_message(out: &mut Vec<u8>, group: u64, message: &Message, idle: bool) {
    let kind = KINDS.iter().position(|kind| *kind == message.msg_type);
    let kind = kind.expect("only messages between members are sent");
    let force = message.context.as_ref() == TRANSFER;
    let flags = u8::from(message.reject) * REJECT + u8::from(force) * FORCE + u8::from(idle) * IDLE;
    let round = message.context.as_ref().try_into().map_or(0, u64::from_le_bytes);
    out.extend_from_slice(&[VERSION, kind as u8, flags]);
    for number in [
        group,
        message.to,
        message.term,
        message.log_term,
        if has_read_round(message.msg_type) { round } else { message.index },
        message.commit,
        message.commit_term,
        message.reject_hint,
    ] {
        put_number(out, number);
    }
    match message.msg_type {
        MessageType::MsgAppend => put_entries(out, message.entries.iter()),
        MessageType::MsgSnapshot => put_snapshot(out, message.get_snapshot()),
        _ => (),
    }
}

/// The parts of a message that ConsensusSummary describes.
#[derive(Default)]
pub struct Summary<'a> {
    pub to: u64,
    pub term: u64,
    pub acknowledged: u64,
    pub snapshot_index: u64,
    pub snapshot_data: &'a [u8],
}

/// Summarizes a message. Copies nothing, and does not validate the rest of the message.
pub fn inspect(bytes: &[u8]) -> Read<Summary<'_>> {
    let mut reader = Reader(bytes);
    require(reader.byte()? == VERSION)?;
    let kind = *KINDS.get(reader.byte()? as usize).ok_or(Refused)?;
    reader.byte()?;
    let mut numbers = [0; 8];
    for number in &mut numbers {
        *number = reader.number()?;
    }
    let acknowledged = if kind == MessageType::MsgHeartbeat { numbers[5] } else { 0 };
    let summary = Summary { to: numbers[1], term: numbers[2], acknowledged, ..Default::default() };
    if kind != MessageType::MsgSnapshot {
        return Ok(summary);
    }
    let (index, _term) = (reader.ordinal()?, reader.ordinal()?);
    Members::get(&mut reader)?;
    let size = reader.number()?;
    require(index > 0 && size == reader.0.len() as u64)?;
    Ok(Summary { snapshot_index: index, snapshot_data: reader.0, ..summary })
}

#[inline(always)] // inlined because a Message is large and would otherwise be moved several times
pub fn get_message(
    bytes: &[u8],
    pool: &mut Pool,
    group: u64,
    from: u64,
    to: u64,
) -> Read<(Message, bool)> {
    let mut reader = Reader(bytes);
    require(reader.byte()? == VERSION)?;
    let kind = *KINDS.get(reader.byte()? as usize).ok_or(Refused)?;
    let flags = reader.byte()?;
    require(flags <= REJECT + FORCE + IDLE)?;
    require(reader.number()? == group && reader.number()? == to)?;
    let mut message = Message {
        msg_type: kind,
        from,
        to,
        term: reader.ordinal()?,
        log_term: reader.ordinal()?,
        index: reader.ordinal()?,
        commit: reader.ordinal()?,
        commit_term: reader.ordinal()?,
        reject_hint: reader.ordinal()?,
        reject: flags & REJECT != 0,
        ..Default::default()
    };
    require(message.term > 0)?;
    if flags & FORCE != 0 {
        message.context = Bytes::from_static(TRANSFER);
    }
    if has_read_round(kind) && message.index > 0 {
        message.context = Bytes::copy_from_slice(&std::mem::take(&mut message.index).to_le_bytes());
    }
    if kind == MessageType::MsgAppend {
        require((message.index == 0) == (message.log_term == 0))?;
        let entries = get_entries(&mut reader, pool, message.index + 1, message.log_term)?;
        require(entries.last().map_or(true, |last| last.term <= message.term))?;
        message.set_entries(entries.into());
    } else if kind == MessageType::MsgSnapshot {
        let snapshot = get_snapshot(&mut reader)?;
        let about = snapshot.get_metadata();
        require(about.index > 0 && about.term <= message.term)?;
        message.set_snapshot(snapshot);
    }
    reader.end()?;
    Ok((message, flags & IDLE != 0))
}
