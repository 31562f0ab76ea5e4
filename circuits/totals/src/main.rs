//! The native prover. It answers requests on standard input, each after its length in four bytes,
//! and exits when that closes. With the argument `keys` it writes keys.bin to standard output.

use std::io::{stdin, stdout, Read, Write};
use std::sync::mpsc::channel;

use anyhow::Result;
use plonky2::fri::FriReductionStrategy;
use plonky2::plonk::circuit_data::CircuitConfig;
use pyralog_totals::{generate_keys, Engine};

fn main() -> Result<()> {
    if std::env::args().nth(1).as_deref() == Some("keys") {
        let keys = generate_keys(configs(), |line| eprintln!("{line}"))?;
        return Ok(stdout().write_all(&keys)?);
    }
    let (sender, requests) = channel();
    // A thread of its own, so that a proof in progress ends with the process that asked for it.
    std::thread::spawn(move || {
        while read_request().is_ok_and(|request| sender.send(request).is_ok()) {}
        std::process::exit(0);
    });
    let mut engine = Engine::default();
    for request in requests {
        let answer = engine.answer(&request);
        stdout().write_all(&[&(answer.len() as u32).to_le_bytes(), &answer[..]].concat())?;
        stdout().flush()?;
    }
    Ok(())
}

fn configs() -> [CircuitConfig; 2] {
    let mut hiding = CircuitConfig::standard_recursion_zk_config();
    // Folding by 8 opens fewer values than by 16, so a merge and its blinding fit in 2^14 rows.
    hiding.fri_config.reduction_strategy = FriReductionStrategy::Fixed(vec![3; 4]);
    [CircuitConfig::standard_recursion_config(), hiding]
}

fn read_request() -> Result<Vec<u8>> {
    let mut length = [0; 4];
    stdin().read_exact(&mut length)?;
    let mut request = vec![0; u32::from_le_bytes(length) as usize];
    stdin().read_exact(&mut request)?;
    Ok(request)
}
