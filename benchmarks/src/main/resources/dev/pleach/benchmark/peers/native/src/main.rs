//! Runs diamond-types as one of the measured libraries: peer TASK HISTORY.
//! JavaPeer.java describes the protocol on standard input and output, and Task.java the tasks.
use diamond_types::list::{encoding::ENCODE_FULL, ListCRDT, OpLog};
use serde_json::{json, Value};
use std::io::BufRead;

/// A position, the number of deleted characters, and the inserted string.
type Patch = (usize, usize, String);

fn number(value: &Value) -> usize {
    value.as_u64().unwrap() as usize
}

/// Reads the edits of a history with a single writer.
fn read(file: &str) -> Vec<Patch> {
    let history: Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
    let transactions = history["txns"].as_array().unwrap();
    (transactions.iter())
        .flat_map(|transaction| transaction["patches"].as_array().unwrap())
        .map(|p| (number(&p[0]), number(&p[1]), p[2].as_str().unwrap().to_string()))
        .collect()
}

fn edit(all: &[Patch]) -> ListCRDT {
    let mut doc = ListCRDT::new();
    let writer = doc.get_or_create_agent_id("writer");
    for (position, deleted, inserted) in all {
        if *deleted > 0 {
            doc.delete_without_content(writer, *position..position + deleted);
        }
        if !inserted.is_empty() {
            doc.insert(writer, *position, inserted);
        }
    }
    doc
}

fn load_text(bytes: &[u8]) -> String {
    OpLog::load_from(bytes).unwrap().checkout_tip().content().to_string()
}

fn millis(clock: libc::clockid_t) -> f64 {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    unsafe { libc::clock_gettime(clock, &mut time) };
    time.tv_sec as f64 * 1e3 + time.tv_nsec as f64 / 1e6
}

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let all = read(&arguments[2]);
    let mut bytes = edit(&all).oplog.encode(ENCODE_FULL);
    println!("{{}}");
    for _ in std::io::stdin().lock().lines() {
        let process = millis(libc::CLOCK_PROCESS_CPUTIME_ID);
        let thread = millis(libc::CLOCK_THREAD_CPUTIME_ID);
        let mut text = None;
        match arguments[1].as_str() {
            "edit" => bytes = edit(&all).oplog.encode(ENCODE_FULL),
            "open" => text = Some(load_text(&bytes)),
            other => panic!("unknown task {other}"),
        }
        let ms = millis(libc::CLOCK_THREAD_CPUTIME_ID) - thread;
        let all = millis(libc::CLOCK_PROCESS_CPUTIME_ID) - process;
        let text = text.unwrap_or_else(|| load_text(&bytes));
        println!("{}", json!({ "ms": ms, "all": all, "bytes": bytes.len(), "text": text }));
    }
}
