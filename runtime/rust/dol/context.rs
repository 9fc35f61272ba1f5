//! libdol's contexts, which hold the memory and the error of a call.

use std::cell::Cell;

use super::ffi;

/// Owns a `dol_Context`.
pub struct Context(ffi::Handle);

// SAFETY: libdol has no global or thread-local state, and `Context` is not `Sync`.
unsafe impl Send for Context {}

thread_local! {
    /// An idle context. Creating one for each call would take longer than a short call.
    static SPARE: Cell<Option<Context>> = const { Cell::new(None) };
}

impl Context {
    pub fn new() -> Context {
        // SAFETY: a null allocator stands for malloc.
        let handle = unsafe { ffi::dol_context_new(std::ptr::null_mut()) };
        assert!(!handle.is_null(), "out of memory");
        Context(handle)
    }

    pub fn handle(&self) -> ffi::Handle {
        self.0
    }

    /// Frees the results of earlier calls.
    pub fn reset(&mut self) {
        // SAFETY: the context is live.
        unsafe { ffi::dol_context_reset(self.0) }
    }

    /// Runs `body` with a context that no running call uses. A host function that calls the crate
    /// again gets another context, because the first one is taken.
    pub fn with<R>(body: impl FnOnce(&Context) -> R) -> R {
        let mut context = SPARE.try_with(Cell::take).ok().flatten().unwrap_or_else(Context::new);
        let result = body(&context);
        context.reset();
        // This fails while the thread ends, and then frees the context.
        let _ = SPARE.try_with(|spare| spare.set(Some(context)));
        result
    }
}

impl Drop for Context {
    fn drop(&mut self) {
        // SAFETY: the context is live, and a system is dropped before its context.
        unsafe { ffi::dol_context_free(self.0) }
    }
}
