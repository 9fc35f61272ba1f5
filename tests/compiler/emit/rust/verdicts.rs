//! Runs the table of verdicts that all readers share.

use sample::wanted::Job;

/// Returns the verdict and the JSON text of each row.
pub fn rows() -> Vec<(String, String)> {
    let path = std::env::var("srcdir").unwrap() + "/tests/compiler/data/wanted.tsv";
    let table = std::fs::read_to_string(path).unwrap();
    let rows = table.lines().skip(1).map(|row| row.split_once('\t').unwrap());
    rows.map(|(verdict, text)| (verdict.into(), text.into())).collect()
}

#[test]
fn verdicts() {
    assert!(rows().len() >= 21);
    for (expected, text) in rows() {
        let verdict = match Job::from_json(&text) {
            Ok(job) => {
                assert_eq!(Job::from_json(job.to_json().unwrap()).unwrap(), job);
                "valid".into()
            }
            Err(error) => match error.issues() {
                [issue] if issue.code == "syntax" => "not JSON".into(),
                [issue] => issue.pointer.clone(),
                _ => error.to_string(),
            },
        };
        assert_eq!(verdict, expected, "{text}");
    }
}
