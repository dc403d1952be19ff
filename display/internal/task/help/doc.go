// Package help takes a restricted person's request for medicine, food or care, and makes it a task
// of their township, or else their county.
//
// The request's text and telephone are stored encrypted. Package tasks handles claiming, handing on and
// completing the task.
//
// # Requests for help
//
// The task goes to the township, else the county, else the province. It leaves the worklist when it is done
// or 14 days old. The person and that office can read its text and telephone.
package help
