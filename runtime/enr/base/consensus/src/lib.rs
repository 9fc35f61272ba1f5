//! The C interface of consensus.h. It converts pointers to Rust values, and panics to error codes.
//!
//! Safety: callers must follow the rules of consensus.h. Pointers must be valid for the given
//! sizes, and members must come from `consensus_new` or `consensus_open`.
mod change;
mod codec;
mod journal;
mod member;
mod read;
mod restart;
mod slow_disk;
mod store;

use bytes::Bytes;
use member::{Member, Options, Outcome, Work};
use std::ffi::{c_char, c_void};
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::ptr::null;
use std::rc::Rc;

#[repr(C)]
#[derive(Clone, Copy)]
pub struct CBytes {
    data: *const u8,
    size: usize,
}

impl CBytes {
    fn of(bytes: &[u8]) -> CBytes {
        CBytes { data: bytes.as_ptr(), size: bytes.len() }
    }

    const EMPTY: CBytes = CBytes { data: null(), size: 0 };
}

#[repr(C)]
pub struct COptions {
    group: u64,
    id: u64,
    seed: u64,
    heartbeat_ticks: u32,
    election_ticks: u32,
    idle_factor: u32,
    message_bytes: u32,
    accepts: Option<unsafe extern "C" fn(*mut c_void, CBytes, u64, bool) -> bool>,
    may_finish_change: Option<unsafe extern "C" fn(*mut c_void, *const u64, usize) -> bool>,
    user: *mut c_void,
}

#[repr(C)]
pub struct CPlace {
    index: u64,
    term: u64,
}

#[repr(C)]
pub struct CSummary {
    to: u64,
    term: u64,
    acknowledged: u64,
    snapshot_index: u64,
    snapshot_data: CBytes,
}

#[repr(C)]
struct CMessage {
    to: u64,
    bytes: CBytes,
}

#[repr(C)]
struct CCommand {
    place: CPlace,
    bytes: CBytes,
}

#[repr(C)]
pub struct CWork {
    messages: *const CMessage,
    message_count: usize,
    restored: bool,
    snapshot_data: CBytes,
    committed: *const CCommand,
    committed_count: usize,
    applied: u64,
    write: u64,
    replace: bool,
    log: CBytes,
}

#[repr(C)]
pub struct CStatus {
    role: i32,
    leader: u64,
    term: u64,
    idle: bool,
    committed: u64,
    applied: u64,
    entries: u64,
    voters: *const u64,
    old_voters: *const u64,
    learners: *const u64,
    voter_count: usize,
    old_voter_count: usize,
    learner_count: usize,
    read_round: u64,
    age_ticks: u64,
    stored: CPlace,
    has_diverged: bool,
}

/// A member and its latest results. The pointers in the other fields refer to `work`.
pub struct Consensus {
    member: Member,
    broken: bool,
    work: Work,
    messages: Vec<CMessage>,
    committed: Vec<CCommand>,
    view: CWork,
}

const ANSWERS: [&str; 11] = [
    "success\0",
    "the group has no leader\0",
    "this member is not the leader\0",
    "a leadership transfer is in progress; retry later\0",
    "too many entries are waiting for a quorum; retry later\0",
    "a membership change is in progress; call again later\0",
    "invalid argument\0",
    "malformed message\0",
    "the stored log is corrupt or belongs to another member\0",
    "internal error in the consensus engine; reopen the member\0",
    "this member rejected a command from the leader\0",
];

#[no_mangle]
pub extern "C" fn consensus_strerror(answer: i32) -> *const c_char {
    let text = usize::try_from(answer).ok().and_then(|answer| ANSWERS.get(answer));
    text.unwrap_or(&"unknown result\0").as_ptr().cast()
}

unsafe fn slice<'a, T>(data: *const T, count: usize) -> &'a [T] {
    if count == 0 {
        &[]
    } else {
        std::slice::from_raw_parts(data, count)
    }
}

fn checked(options: &COptions) -> Option<Options> {
    let ticks = 1..=10_000;
    let fine = options.id != 0
        && options.heartbeat_ticks < options.election_ticks
        && ticks.contains(&options.heartbeat_ticks)
        && ticks.contains(&options.election_ticks)
        && ticks.contains(&options.idle_factor)
        && u64::from(options.message_bytes) <= member::MAX_UNCOMMITTED;
    fine.then(|| Options {
        group: options.group,
        id: options.id,
        seed: options.seed,
        heartbeat: options.heartbeat_ticks.into(),
        election: options.election_ticks.into(),
        idle_factor: options.idle_factor.into(),
        message_bytes: if options.message_bytes == 0 {
            64 << 10
        } else {
            options.message_bytes.into()
        },
        accepts: options.accepts.map(|accepts| {
            let user = options.user;
            let ask = move |command: &[u8], ticks: u64, committed: bool| unsafe {
                accepts(user, CBytes::of(command), ticks, committed)
            };
            Rc::new(ask) as Rc<dyn Fn(&[u8], u64, bool) -> bool>
        }),
        may_finish_change: options.may_finish_change.map(|may_finish| {
            let user = options.user;
            let ask = move |ids: &[u64]| unsafe { may_finish(user, ids.as_ptr(), ids.len()) };
            Rc::new(ask) as Rc<dyn Fn(&[u64]) -> bool>
        }),
    })
}

unsafe fn create(
    out: *mut *mut Consensus,
    make: impl FnOnce() -> Result<Member, Outcome>,
) -> Outcome {
    *out = std::ptr::null_mut();
    match catch_unwind(AssertUnwindSafe(make)) {
        Err(_) => Outcome::Broken,
        Ok(Err(answer)) => answer,
        Ok(Ok(member)) => {
            let view = CWork {
                messages: null(),
                message_count: 0,
                restored: false,
                snapshot_data: CBytes::EMPTY,
                committed: null(),
                committed_count: 0,
                applied: 0,
                write: 0,
                replace: false,
                log: CBytes::EMPTY,
            };
            let (messages, committed) = (Vec::new(), Vec::new());
            let work = Work::default();
            *out = Box::into_raw(Box::new(Consensus {
                member,
                broken: false,
                work,
                messages,
                committed,
                view,
            }));
            Outcome::Ok
        }
    }
}

#[no_mangle]
pub unsafe extern "C" fn consensus_new(
    options: *const COptions,
    voters: *const u64,
    count: usize,
    snapshot_data: CBytes,
    out: *mut *mut Consensus,
) -> Outcome {
    create(out, || {
        let options = checked(&*options).ok_or(Outcome::BadArgument)?;
        let leads_first = slice(voters, count).first() == Some(&options.id);
        let voters = change::sorted(slice(voters, count)).ok_or(Outcome::BadArgument)?;
        let founder = voters.binary_search(&options.id).is_ok();
        if snapshot_data.size > codec::MAX_SNAPSHOT || founder == voters.is_empty() {
            return Err(Outcome::BadArgument);
        }
        let snapshot_data = Bytes::copy_from_slice(slice(snapshot_data.data, snapshot_data.size));
        let mut member = Member::begin(options, voters, snapshot_data);
        if leads_first {
            member.hurry();
        }
        Ok(member)
    })
}

#[no_mangle]
pub unsafe extern "C" fn consensus_open(
    options: *const COptions,
    log: CBytes,
    out: *mut *mut Consensus,
) -> Outcome {
    create(out, || {
        let options = checked(&*options).ok_or(Outcome::BadArgument)?;
        if log.size == 0 {
            return Err(Outcome::BadArgument);
        }
        Member::open(options, slice(log.data, log.size)).map_err(|_| Outcome::Damaged)
    })
}

#[no_mangle]
pub unsafe extern "C" fn consensus_free(member: *mut Consensus) {
    if !member.is_null() {
        drop(Box::from_raw(member));
    }
}

/// Runs `call` and catches panics. After a panic the member's state cannot be trusted, so `broken`
/// is set and every later call just returns `otherwise`.
fn guarded<T>(broken: &mut bool, otherwise: T, call: impl FnOnce() -> T) -> T {
    if *broken {
        return otherwise;
    }
    catch_unwind(AssertUnwindSafe(call)).unwrap_or_else(|_| {
        *broken = true;
        otherwise
    })
}

impl Consensus {
    fn call<T>(&mut self, otherwise: T, call: impl FnOnce(&mut Member) -> T) -> T {
        guarded(&mut self.broken, otherwise, || call(&mut self.member))
    }
}

#[no_mangle]
pub unsafe extern "C" fn consensus_tick(member: *mut Consensus, ticks: u64) {
    (*member).call((), |member| member.tick(ticks));
}

#[no_mangle]
pub unsafe extern "C" fn consensus_ticks_until_due(member: *const Consensus) -> u64 {
    if (*member).broken {
        u64::MAX
    } else {
        (*member).member.quiet()
    }
}

#[no_mangle]
pub unsafe extern "C" fn consensus_inspect(message: CBytes, summary: *mut CSummary) -> Outcome {
    let Ok(codec::Summary { to, term, acknowledged, snapshot_index, snapshot_data }) =
        codec::inspect(slice(message.data, message.size))
    else {
        return Outcome::BadMessage;
    };
    let snapshot_data = CBytes::of(snapshot_data);
    *summary = CSummary { to, term, acknowledged, snapshot_index, snapshot_data };
    Outcome::Ok
}

#[no_mangle]
pub unsafe extern "C" fn consensus_hold(member: *mut Consensus) {
    (*member).call((), |member| member.hold());
}

#[no_mangle]
pub unsafe extern "C" fn consensus_resume(member: *mut Consensus, term: u64, floor: *const CPlace) {
    (*member).call((), |member| member.resume(term, ((*floor).term, (*floor).index)));
}

#[no_mangle]
pub unsafe extern "C" fn consensus_evict(member: *mut Consensus, voter: u64) -> Outcome {
    (*member).call(Outcome::Broken, |member| member.evict(voter))
}

#[no_mangle]
pub unsafe extern "C" fn consensus_step(
    member: *mut Consensus,
    sender: u64,
    bytes: *const c_void,
    size: usize,
) -> Outcome {
    let bytes = slice(bytes.cast(), size);
    (*member).call(Outcome::Broken, |member| member.step(sender, bytes))
}

#[no_mangle]
pub unsafe extern "C" fn consensus_propose(
    member: *mut Consensus,
    bytes: *const c_void,
    size: usize,
    place: *mut CPlace,
) -> Outcome {
    let bytes = slice(bytes.cast(), size);
    match (*member).call(Err(Outcome::Broken), |member| member.propose(bytes)) {
        Err(answer) => answer,
        Ok((index, term)) => {
            if !place.is_null() {
                *place = CPlace { index, term };
            }
            Outcome::Ok
        }
    }
}

#[no_mangle]
pub unsafe extern "C" fn consensus_read(member: *mut Consensus, round: u64) -> Outcome {
    if round >= codec::MAX_NUMBER {
        return Outcome::BadArgument;
    }
    (*member).call(Outcome::Broken, |member| member.read(round))
}

#[no_mangle]
pub unsafe extern "C" fn consensus_suspect(member: *mut Consensus, id: u64) {
    (*member).call((), |member| member.suspect(id));
}

#[no_mangle]
pub unsafe extern "C" fn consensus_ready(member: *mut Consensus) -> *const CWork {
    let this = &mut *member;
    let work = &mut this.work;
    if !guarded(&mut this.broken, false, || this.member.work(work)) {
        return null();
    }
    this.messages.clear();
    this.messages.extend(
        work.messages.iter().map(|(to, place)| CMessage {
            to: *to,
            bytes: CBytes::of(&work.encoded[place.clone()]),
        }),
    );
    this.committed.clear();
    this.committed.extend(work.committed.iter().map(|entry| CCommand {
        place: CPlace { index: entry.index, term: entry.term },
        bytes: CBytes::of(&entry.data),
    }));
    this.view = CWork {
        messages: this.messages.as_ptr(),
        message_count: this.messages.len(),
        restored: work.snapshot_data.is_some(),
        snapshot_data: work
            .snapshot_data
            .as_ref()
            .map_or(CBytes::EMPTY, |snapshot_data| CBytes::of(snapshot_data)),
        committed: this.committed.as_ptr(),
        committed_count: this.committed.len(),
        applied: this.member.applied,
        write: work.write,
        replace: work.replace,
        log: CBytes::of(&work.log),
    };
    &this.view
}

#[no_mangle]
pub unsafe extern "C" fn consensus_stored(member: *mut Consensus, write: u64) {
    (*member).call((), |member| member.stored(write));
}

#[no_mangle]
pub unsafe extern "C" fn consensus_compact(
    member: *mut Consensus,
    index: u64,
    snapshot_data: CBytes,
    keep: u64,
) -> Outcome {
    let snapshot_data = slice(snapshot_data.data, snapshot_data.size);
    (*member).call(Outcome::Broken, |member| {
        member.compact(index, Bytes::copy_from_slice(snapshot_data), keep)
    })
}

#[no_mangle]
pub unsafe extern "C" fn consensus_members(
    member: *mut Consensus,
    voters: *const u64,
    voter_count: usize,
    learners: *const u64,
    learner_count: usize,
) -> Outcome {
    let lists = (slice(voters, voter_count), slice(learners, learner_count));
    let (Some(voters), Some(learners)) = (change::sorted(lists.0), change::sorted(lists.1)) else {
        return Outcome::BadArgument;
    };
    (*member).call(Outcome::Broken, |member| member.change_members(&voters, &learners))
}

#[no_mangle]
pub unsafe extern "C" fn consensus_transfer_leader(member: *mut Consensus, voter: u64) -> Outcome {
    (*member).call(Outcome::Broken, |member| member.transfer_leader(voter))
}

#[no_mangle]
pub unsafe extern "C" fn consensus_status(member: *const Consensus, status: *mut CStatus) {
    let member = &(*member).member;
    let (raft, group) = (member.raft(), member.group());
    let (term, index) = member.stored_position();
    *status = CStatus {
        role: match raft.state {
            raft::StateRole::Follower => 0,
            raft::StateRole::Candidate | raft::StateRole::PreCandidate => 1,
            raft::StateRole::Leader => 2,
        },
        leader: raft.leader_id,
        term: raft.term,
        idle: member.asleep(),
        committed: raft.raft_log.committed,
        applied: member.applied,
        entries: member.node.store().entries().len() as u64,
        voters: group.voters.as_ptr(),
        old_voters: group.old_voters.as_ptr(),
        learners: group.learners.as_ptr(),
        voter_count: group.voters.len(),
        old_voter_count: group.old_voters.len(),
        learner_count: group.learners.len(),
        read_round: member.reads.complete,
        age_ticks: member.age(),
        stored: CPlace { index, term },
        has_diverged: member.restart.has_diverged,
    };
}
