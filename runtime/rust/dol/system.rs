//! A running system, whose state stays in libdol's memory between calls.

use std::sync::{Mutex, PoisonError};

use super::context::Context;
use super::data::{descriptor, Data};
use super::error::Trap;
use super::ffi::{self, Handle, Text};
use super::value::{Arena, Load};

/// A `dol_System`, and the context that it alone uses.
struct Instance {
    system: Handle,
    context: Context,
}

// SAFETY: a system may move to another thread between calls (docs/dol/reference/c.md, "Threads").
unsafe impl Send for Instance {}

impl Drop for Instance {
    fn drop(&mut self) {
        // SAFETY: the system is live, and so is its context until this function returns.
        unsafe { ffi::dol_system_free(self.system) }
    }
}

/// Even a method that only reads the state writes to the context, so all calls take a lock. It
/// cannot deadlock: a method that calls the host takes `&mut self`.
pub struct System(Mutex<Instance>);

impl System {
    fn create(make: impl FnOnce(Handle) -> Handle) -> Result<System, Trap> {
        let mut context = Context::new();
        let system = make(context.handle());
        if system.is_null() {
            return Err(Trap::load(&context, None));
        }
        context.reset();
        Ok(System(Mutex::new(Instance { system, context })))
    }

    pub fn new<S: Data>(state: &S) -> Result<System, Trap> {
        let mut arena = Arena::default();
        let raw = arena.place(state);
        // SAFETY: `raw` has the layout of the descriptor, and libdol makes a deep copy.
        System::create(|ctx| unsafe { ffi::dol_system_new(ctx, descriptor::<S>(), raw.cast()) })
    }

    pub fn restore<S: Data>(snapshot: &[u8]) -> Result<System, Trap> {
        let bytes = Text::new(snapshot);
        // SAFETY: libdol checks the bytes.
        System::create(|ctx| unsafe { ffi::dol_system_restore(ctx, descriptor::<S>(), bytes) })
    }

    pub(super) fn with<R>(&self, body: impl FnOnce(&Context, Handle) -> R) -> R {
        // A host's panic is resumed only after libdol has ended the call, so the state is valid.
        let mut instance = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let result = body(&instance.context, instance.system);
        instance.context.reset();
        result
    }

    /// # Safety
    ///
    /// The system must have been created with the type `S`.
    pub unsafe fn state<S: Load>(&self) -> S {
        self.with(|_, system| S::load(&*ffi::dol_system_state(system).cast()))
    }

    pub fn hash(&self) -> u64 {
        // SAFETY: the system is live, and hashing cannot trap.
        self.with(|_, system| unsafe { ffi::dol_system_hash(system) })
    }

    pub fn snapshot(&self) -> Result<Vec<u8>, Trap> {
        // SAFETY: the bytes are live until the context is reset.
        self.with(|context, system| unsafe {
            match ffi::dol_system_snapshot(context.handle(), system).bytes() {
                [] => Err(Trap::load(context, None)),
                bytes => Ok(bytes.to_vec()),
            }
        })
    }
}
