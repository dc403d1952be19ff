// Package help takes a restricted person's request for medicine, food or care, and makes it a task
// of their township, or else their county.
//
// What they write is sealed. Who claims, hands on and finishes the task is package tasks' matter.
//
// # Requests for help
//
// The task goes to the township, else the county, else the province. It leaves the worklist when it is done
// or 14 days old. The person and that office can read its text and telephone.
package help
