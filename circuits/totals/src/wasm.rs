//! The module's exports. The host fills the buffer that `reserve` returns, calls `answer`, and
//! reads the answer at `address`. Its one import supplies randomness. A panic is a trap.

use std::cell::RefCell;

use crate::Engine;

thread_local! {
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static ENGINE: RefCell<Engine> = RefCell::default();
}

#[link(wasm_import_module = "host")]
extern "C" {
    fn fill_random(address: *mut u8, length: usize);
}

#[no_mangle]
unsafe extern "Rust" fn __getrandom_v03_custom(
    address: *mut u8,
    length: usize,
) -> Result<(), getrandom::Error> {
    fill_random(address, length);
    Ok(())
}

#[no_mangle]
extern "C" fn reserve(length: usize) -> *const u8 {
    BUFFER.set(vec![0; length]);
    address()
}

#[no_mangle]
extern "C" fn address() -> *const u8 {
    BUFFER.with_borrow_mut(|buffer| buffer.as_mut_ptr().cast_const())
}

/// Returns the answer's length.
#[no_mangle]
extern "C" fn answer() -> usize {
    BUFFER.set(ENGINE.with_borrow_mut(|engine| engine.answer(&BUFFER.take())));
    BUFFER.with_borrow(Vec::len)
}
