// Package nucleicpb is the contract of the nucleic subsystem. It holds the facts that
// nucleic commits, as nucleic.proto defines them, and the rules that every consumer must
// share: when two facts are the same, which result of a tube counts, and which
// status a person's tests give them.
//
// Decoding does not allocate or copy: the byte slices of a decoded message
// alias its input. The package does not depend on storage, transport or any
// other part of Qianma. Values are plain data, and are not safe for
// concurrent mutation.
//
// # Reused labels
//
// A result names a tube's label (barcode), not a swab, and labels are reused: on the next
// roll, or on a washed tube. Each sampling under a label is a [Use]. Nucleic and the
// middle store must assign results to uses identically, so the rules are part
// of this contract, in its package internal/tubeuse, which names and explains them.
//
// [AppendUses] computes a label's uses and their verdicts. [UseAt] then finds
// the use of a swab, [UseOf] finds the use of a result, and [InDoubt] reports
// whether an operator should check that answer. [Label] applies the same rules
// to other diseases than COVID-19.
//
// Two more rules decide a use's verdict. They are frozen, because changing a
// rule changes whose stored results are positive. Each has an example under [AppendUses]:
//
//   - Conflict: a waiting positive puts a negative use in conflict, because the
//     lab may have run the old tube again.
//   - Amendment: a correction or withdrawal supersedes only what the same lab
//     reported about the same test.
package nucleicpb
