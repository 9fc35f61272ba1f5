//! Implements engine.h, which documents the functions and what they require of their arguments.
#![allow(clippy::missing_safety_doc)]
use std::ffi::{c_char, CStr, CString};
use std::{fmt, ptr, slice};
use wasmi::{
    errors::{HostError, LimiterError},
    Caller, CompilationMode, Config, Error, Extern, ExternType, Func, Instance, Module,
    ResourceLimiter, ResumableCall, Store, Val, ValType,
};

const MAX_ARGS: usize = 10;
const MAX_CALL_DEPTH: usize = 10_000;
const MAX_TABLE_ELEMENTS: usize = 10_000;

#[repr(u32)]
#[derive(Clone, Copy, Debug)]
enum State {
    Done,
    HostCall,
    NoFuel,
    Failed,
}

#[repr(C)]
#[derive(Clone, Copy, Debug)]
pub struct Step {
    state: State,
    import: u32,
    values: [i64; MAX_ARGS],
}

impl Step {
    fn new(state: State, import: u32, from: &[Val]) -> Step {
        let mut values = [0; MAX_ARGS];
        for (to, value) in values.iter_mut().zip(from) {
            *to = value.i64().or(value.i32().map(i64::from)).unwrap_or(0);
        }
        Step { state, import, values }
    }
}

// wasmi stops a call when a host function returns an error.
impl HostError for Step {}
impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str("a host function cannot be called here")
    }
}

/// Makes growth beyond a limit trap. wasmi's StoreLimits would also trap if growing needs more fuel
/// than the current slice has.
struct Limits {
    max_memory: usize,
}

type Verdict = Result<bool, LimiterError>;

fn within(size: usize, limit: usize) -> Verdict {
    (size <= limit).then_some(true).ok_or(LimiterError::ResourceLimiterDeniedAllocation)
}

impl ResourceLimiter for Limits {
    fn memory_growing(&mut self, _: usize, desired: usize, _: Option<usize>) -> Verdict {
        within(desired, self.max_memory)
    }
    fn table_growing(&mut self, _: usize, desired: usize, _: Option<usize>) -> Verdict {
        within(desired, MAX_TABLE_ELEMENTS)
    }
    fn instances(&self) -> usize {
        1
    }
    fn tables(&self) -> usize {
        1
    }
    fn memories(&self) -> usize {
        1
    }
}

/// A call that has stopped, and the place for its results.
type Stopped = (ResumableCall, Vec<Val>);

struct Run {
    stopped: Option<Stopped>,
    store: Store<Limits>,
    instance: Instance,
}

#[derive(Default)]
pub struct Engine {
    run: Option<Run>,
    module: Option<Module>,
    text: CString,
}

fn values(types: &[ValType], numbers: &[i64]) -> Vec<Val> {
    let convert = |(ty, number): (&ValType, &i64)| match ty {
        ValType::I32 => Val::I32(*number as i32),
        _ => Val::I64(*number),
    };
    types.iter().zip(numbers).map(convert).collect()
}

fn signature(ty: &ExternType) -> Option<String> {
    let letter = |ty: &ValType| match ty {
        ValType::I32 => 'i',
        ValType::I64 => 'l',
        _ => '?',
    };
    let (params, results) = (ty.func()?.params(), ty.func()?.results());
    Some(params.iter().map(letter).chain([':']).chain(results.iter().map(letter)).collect())
}

impl Run {
    fn new(module: &Module, max_memory: usize) -> Result<Run, Error> {
        let mut store = Store::new(module.engine(), Limits { max_memory });
        store.limiter(|limits| limits);
        let mut imports = Vec::new();
        for (import, index) in module.imports().zip(0..) {
            let ty = import.ty().func().ok_or_else(|| Error::new("an import is no function"))?;
            let stop = move |_: Caller<Limits>, args: &[Val], _: &mut [Val]| {
                Err(Error::host(Step::new(State::HostCall, index, args)))
            };
            imports.push(Extern::Func(Func::new(&mut store, ty.clone(), stop)));
        }
        let instance = Instance::new(&mut store, module, &imports)?;
        Ok(Run { stopped: None, store, instance })
    }

    fn start(&mut self, name: &CStr, args: &[i64]) -> Result<Stopped, Error> {
        let name = name.to_string_lossy();
        let func = self.instance.get_func(&self.store, &name);
        let func = func.ok_or_else(|| Error::new(format!("the module does not export {name}")))?;
        let ty = func.ty(&self.store);
        let mut results = values(ty.results(), &[0]);
        let call =
            func.call_resumable(&mut self.store, &values(ty.params(), args), &mut results)?;
        Ok((call, results))
    }

    fn resume(&mut self, result: i64) -> Result<Stopped, Error> {
        let (call, mut results) = self.stopped.take().expect("a call has stopped");
        let call = match call {
            ResumableCall::HostTrap(call) => {
                let returned = values(call.host_func().ty(&self.store).results(), &[result]);
                call.resume(&mut self.store, &returned, &mut results)?
            }
            ResumableCall::OutOfFuel(call) => call.resume(&mut self.store, &mut results)?,
            finished => finished,
        };
        Ok((call, results))
    }
}

impl Engine {
    fn keep(&mut self, text: impl ToString) -> *const c_char {
        self.text = CString::new(text.to_string().replace('\0', "?")).unwrap_or_default();
        self.text.as_ptr()
    }

    fn check<T>(&mut self, result: Result<T, Error>) -> Option<T> {
        result.map_err(|error| self.keep(error)).ok()
    }

    fn module(&self) -> &Module {
        self.module.as_ref().expect("a module is loaded")
    }

    fn run(&mut self) -> &mut Run {
        self.run.as_mut().expect("there is an instance")
    }

    fn stop(&mut self, result: Result<Stopped, Error>) -> Step {
        self.run().stopped = self.check(result);
        step_of(&self.run().stopped)
    }
}

fn step_of(stopped: &Option<Stopped>) -> Step {
    let failed = Step::new(State::Failed, 0, &[]);
    match stopped {
        Some((ResumableCall::Finished, results)) => Step::new(State::Done, 0, results),
        Some((ResumableCall::HostTrap(call), _)) => {
            *call.host_error().downcast_ref().unwrap_or(&failed)
        }
        Some((ResumableCall::OutOfFuel(_), _)) => Step::new(State::NoFuel, 0, &[]),
        None => failed,
    }
}

#[no_mangle]
pub extern "C" fn engine_new(on_panic: extern "C" fn(*const c_char)) -> Box<Engine> {
    // The default hook makes system calls that the sandbox forbids.
    std::panic::set_hook(Box::new(move |info| {
        on_panic(Engine::default().keep(info.to_string().rsplit("/src/").next().unwrap_or("")))
    }));
    Box::default()
}

#[no_mangle]
pub extern "C" fn engine_error(engine: &Engine) -> *const c_char {
    engine.text.as_ptr()
}

#[no_mangle]
pub unsafe extern "C" fn engine_load(engine: &mut Engine, bytes: *const u8, len: usize) -> bool {
    let mut config = Config::default();
    // A start function cannot be stopped, and lazy translation would be charged to the first run.
    config.allow_start_fn(false).compilation_mode(CompilationMode::Eager);
    config.consume_fuel(true).wasm_multi_memory(false).wasm_tail_call(false);
    config.set_max_recursion_depth(MAX_CALL_DEPTH);
    let (wasmi, bytes) = (wasmi::Engine::new(&config), slice::from_raw_parts(bytes, len));
    // Module::new validates while it translates, and panics at code behind a function's end.
    let module = Module::validate(&wasmi, bytes).and_then(|()| Module::new(&wasmi, bytes));
    engine.module = engine.check(module);
    engine.module.is_some()
}

#[no_mangle]
pub extern "C" fn engine_import(engine: &mut Engine, index: u32) -> *const c_char {
    let line = engine.module().imports().nth(index as usize).map(|one| {
        format!("{} {} {}", one.module(), one.name(), signature(one.ty()).unwrap_or_default())
    });
    line.map_or(ptr::null(), |line| engine.keep(line))
}

#[no_mangle]
pub extern "C" fn engine_export(engine: &mut Engine, index: u32) -> *const c_char {
    let exports = engine.module().exports();
    let found = exports.filter(|one| one.ty().func().is_some()).nth(index as usize);
    let line = found.and_then(|one| Some(format!("{} {}", one.name(), signature(one.ty())?)));
    line.map_or(ptr::null(), |line| engine.keep(line))
}

#[no_mangle]
pub unsafe extern "C" fn engine_section(engine: &mut Engine, name: *const c_char) -> *const c_char {
    let name = CStr::from_ptr(name).to_bytes();
    let found = engine.module().custom_sections().find(|one| one.name().as_bytes() == name);
    let text = found.map(|one| String::from_utf8_lossy(one.data()).into_owned());
    engine.keep(text.unwrap_or_default())
}

#[no_mangle]
pub extern "C" fn engine_instantiate(engine: &mut Engine, max_memory: usize) -> bool {
    engine.run = None;
    engine.run = engine.check(Run::new(engine.module(), max_memory));
    engine.run.is_some()
}

#[no_mangle]
pub extern "C" fn engine_drop_instance(engine: &mut Engine) {
    engine.run = None;
}

#[no_mangle]
pub extern "C" fn engine_fuel(engine: &Engine) -> u64 {
    engine.run.as_ref().and_then(|run| run.store.get_fuel().ok()).unwrap_or(0)
}

#[no_mangle]
pub extern "C" fn engine_set_fuel(engine: &mut Engine, fuel: u64) {
    engine.run().store.set_fuel(fuel).expect("fuel is enabled");
}

#[no_mangle]
pub extern "C" fn engine_memory(engine: &mut Engine, size: &mut usize) -> *mut u8 {
    let run = engine.run();
    let data = match run.instance.get_memory(&run.store, "memory") {
        Some(memory) => memory.data_mut(&mut run.store),
        None => &mut [],
    };
    *size = data.len();
    data.as_mut_ptr()
}

#[no_mangle]
pub unsafe extern "C" fn engine_start(
    engine: &mut Engine,
    name: *const c_char,
    args: &[i64; MAX_ARGS],
) -> Step {
    let result = engine.run().start(CStr::from_ptr(name), args);
    engine.stop(result)
}

#[no_mangle]
pub extern "C" fn engine_resume(engine: &mut Engine, result: i64) -> Step {
    let result = engine.run().resume(result);
    engine.stop(result)
}

#[no_mangle]
pub unsafe extern "C" fn engine_call(
    engine: &mut Engine,
    name: *const c_char,
    args: &[i64; MAX_ARGS],
) -> Step {
    let result = engine.run().start(CStr::from_ptr(name), args);
    step_of(&engine.check(result))
}
