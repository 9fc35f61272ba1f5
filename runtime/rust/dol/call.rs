//! Calls from Rust to DOL, and from DOL back to the host.

use std::any::Any;
use std::cell::Cell;
use std::marker::PhantomData;
use std::mem::MaybeUninit;
use std::panic::{self, AssertUnwindSafe};
use std::ptr::null_mut;

use super::context::Context;
use super::error::{HostError, Trap};
use super::ffi::{self, Handle, Text};
use super::host::{dispatch, Host};
use super::system::System;
use super::value::{Arena, Load, Store};

/// A `&mut` argument and its C form, which DOL changes.
struct Changed {
    target: Handle,
    raw: Handle,
    assign: unsafe fn(Handle, Handle) -> Box<dyn Any>,
}

/// Assigns a copy of `raw` to `target`, and returns the previous value.
unsafe fn assign<T: Load + 'static>(target: Handle, raw: Handle) -> Box<dyn Any> {
    let value = T::load(&*raw.cast());
    Box::new(target.cast::<T>().replace(value))
}

/// A call of a DOL function that is being prepared. The arguments are borrowed for `'a`.
pub struct Call<'a> {
    function: u32,
    arena: Arena,
    args: Vec<Handle>,
    changed: Vec<Changed>,
    host: Option<&'a mut dyn Host>,
    borrowed: PhantomData<&'a mut ()>,
}

impl<'a> Call<'a> {
    /// `function` is a position in the program's table of functions.
    pub fn new(function: u32) -> Self {
        let (arena, args, changed) = Default::default();
        Call { function, arena, args, changed, host: None, borrowed: PhantomData }
    }

    pub fn arg<T: Store + ?Sized>(mut self, value: &'a T) -> Self {
        self.args.push(self.arena.place(value).cast());
        self
    }

    pub fn arg_mut<T: Load + 'static>(mut self, value: &'a mut T) -> Self {
        let raw = self.arena.place(value).cast();
        self.args.push(raw);
        self.changed.push(Changed { target: (&raw mut *value).cast(), raw, assign: assign::<T> });
        self
    }

    pub fn host(mut self, host: &'a mut dyn Host) -> Self {
        self.host = Some(host);
        self
    }

    /// # Safety
    ///
    /// The arguments and `R` must have the types of the function's signature.
    pub unsafe fn run<R: Load>(self) -> Result<R, Trap> {
        Context::with(|context| self.invoke(context, null_mut()))
    }

    /// # Safety
    ///
    /// As for `run`, and the function must be a method of `system`.
    pub unsafe fn run_on<R: Load>(self, system: &System) -> Result<R, Trap> {
        system.with(|context, system| self.invoke(context, system))
    }

    unsafe fn invoke<R: Load>(self, context: &Context, system: Handle) -> Result<R, Trap> {
        let mut result = MaybeUninit::<R::Raw>::zeroed();
        let mut callbacks = self.host.map(Callbacks::new);
        let mut host = callbacks
            .as_mut()
            .map(|callbacks| ffi::Host { call: call_host, user: (&raw mut *callbacks).cast() });
        let succeeded = (ffi::PROGRAM.invoke)(
            context.handle(),
            system,
            self.function,
            self.args.as_ptr(),
            result.as_mut_ptr().cast(),
            host.as_mut().map_or(null_mut(), |host| host),
        );
        let (error, panic) = callbacks.map_or((None, None), |done| (done.error, done.panic));
        if let Some(payload) = panic {
            panic::resume_unwind(payload);
        }
        if !succeeded {
            return Err(Trap::load(context, error));
        }
        let result = R::load(result.assume_init_ref());
        // The new value of one argument may point to the old strings of another, so no old value
        // is dropped before all are assigned.
        let old: Vec<_> = self.changed.iter().map(|c| (c.assign)(c.target, c.raw)).collect();
        drop(old);
        Ok(result)
    }
}

/// The latest result of a host function. The generated C copies it before it calls the host again.
type Kept = Cell<Option<(Box<dyn Any>, Arena)>>;

/// The host of a running call, and what its functions have left behind.
struct Callbacks<'a> {
    host: &'a mut dyn Host,
    kept: Kept,
    message: String,
    error: Option<HostError>,
    panic: Option<Box<dyn Any + Send>>,
}

impl<'a> Callbacks<'a> {
    fn new(host: &'a mut dyn Host) -> Self {
        Callbacks { host, kept: Cell::new(None), message: String::new(), error: None, panic: None }
    }

    unsafe fn call(&mut self, index: u32, args: *const Handle, result: Handle) -> bool {
        let frame = Frame { args, result, kept: &self.kept };
        let Err(error) = dispatch(self.host, index, &frame) else { return true };
        self.message = error.to_string();
        self.error = Some(error);
        false
    }
}

/// The arguments and the result of a call of a host function.
pub struct Frame<'a> {
    args: *const Handle,
    result: Handle,
    kept: &'a Kept,
}

impl Frame<'_> {
    /// # Safety
    ///
    /// The function must have a parameter of the type `T` at `index`.
    pub unsafe fn arg<T: Load>(&self, index: usize) -> T {
        T::load(&*(*self.args.add(index)).cast())
    }

    /// # Safety
    ///
    /// The function must return a `T`.
    pub unsafe fn give<T: Store + 'static>(&self, value: T) {
        let (value, mut arena) = (Box::new(value), Arena::default());
        self.result.cast::<T::Raw>().write(T::store(&value, &mut arena));
        self.kept.set(Some((value, arena)));
    }
}

/// `dol_RustHost.call`. A panic must not unwind through C, so it is caught here and resumed when
/// the call has ended.
unsafe extern "C" fn call_host(
    user: Handle,
    index: u32,
    args: *const Handle,
    result: Handle,
    message: *mut Text,
) -> bool {
    let callbacks = &mut *user.cast::<Callbacks<'_>>();
    let outcome = panic::catch_unwind(AssertUnwindSafe(|| callbacks.call(index, args, result)));
    message.write(Text::new(callbacks.message.as_bytes()));
    outcome.unwrap_or_else(|payload| {
        callbacks.panic.get_or_insert(payload);
        false
    })
}
