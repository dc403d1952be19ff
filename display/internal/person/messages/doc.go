// Package messages tells people, through the province's SMS or WeChat gateway, that their code has changed
// or that they must test. docs/operate/webhook.md describes the webhook.
//
// Messages are not facts. Each display derives them from codes, and keeps them in an outbox on its own disk:
//
//  1. Jobs name the people whose code may have changed (discover.go).
//  2. Each such code is compared with the person's last message (changes.go). A message's id is a keyed
//     hash of the change, so all displays compute the same id.
//  3. The leader of the first shard posts the message, and the other displays of its carrier copy the
//     outcome (deliver.go). Both carriers send, so neither has to detect the loss of the other.
//
// The outbox has no telephone numbers: they are read when a message is sent. Memory does not grow with the
// number of messages, and no code waits for this package.
package messages
